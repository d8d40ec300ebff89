// A script on loopback that plays every role of the template `team`.
import { chatCompletion, modelServer } from "../ai/model-server.ts";

export interface Asked {
  readonly role: string;
  /** The closes, and what the roles before it have said. */
  readonly facts: { readonly closes: readonly number[] };
}

export interface TeamModel {
  /** What points a client of OpenAI's protocol at it. */
  readonly env: NodeJS.ProcessEnv;
  readonly asked: Asked[];
}

/** @param verdictOf gives the manager's reply, and gets the number of its earlier ones */
export async function teamModel(verdictOf: (earlier: number) => string): Promise<TeamModel> {
  const asked: Asked[] = [];
  let verdicts = 0;
  const { url } = await modelServer(({ body }) => {
    const [task, facts] = (body.messages as { content: string }[]).map(({ content }) => content);
    const role = /^You are the (\w+)/.exec(task)?.[1] ?? "";
    asked.push({ role, facts: JSON.parse(facts) as Asked["facts"] });
    return chatCompletion("stop", { content: role === "manager" ? verdictOf(verdicts++) : `the ${role}'s view` });
  });
  return { env: { OPENAI_BASE_URL: `${url}/v1`, OPENAI_API_KEY: "plain-model-key" }, asked };
}
