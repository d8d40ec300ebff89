// Lets a command pay for each question to a service once, whichever of its runs asks it, and whichever command did before.
import { hash } from "node:crypto";
import { formatDuration } from "../../core/duration.ts";
import { exactJson } from "../../core/exact-json.ts";
import { printable } from "../../core/printable.ts";
import { NS_PER_MILLISECOND } from "../../core/units.ts";
import { Outside } from "../../kernel/outside.ts";
import { hashSource } from "../../loading/code/source-files.ts";
import { modulesOf } from "../../loading/inputs/agent-modules.ts";
import { serviceOfMember, swarmOf } from "../../loading/inputs/swarm-module.ts";
import { moneyText, plural } from "../../core/figure-text.ts";
import { type NamedService, servicesOf } from "../advice/advised.ts";
import type { BacktestInputs } from "../inputs/backtest-inputs.ts";
import { type AskService, callService, type ServiceAnswer, type ServiceQuestion } from "./answers.ts";
import type { CappedModel } from "./capped-model.ts";

const STILL_WAITING_MS = 60_000;
/** No model answers sooner. To wait for the disk would take a quicker service longer than to ask it again. */
const WORTH_A_FLUSH_NS = 10 * NS_PER_MILLISECOND;

interface Parts {
  /** The strategy or the swarm. */
  readonly file: string;
  readonly inputs: BacktestInputs;
  /** Has the cache and the cap. */
  readonly model: CappedModel;
  /** Whether the answers of earlier commands are bought again. */
  readonly asksAnew: boolean;
  readonly log: (text: string) => void;
}

interface KeptService extends NamedService {
  /** Of its file and the user's files that this imports, since any of them may shape the answer. */
  readonly codeHash: string;
}

export class KeptServices implements AsyncDisposable {
  readonly #parts: Parts;
  readonly #outside: Outside;
  /** By address and name. */
  readonly #services = new Map<string, KeptService>();
  /** All of this command, by key. Only these hold failures, so that the next command asks again. */
  readonly #answers = new Map<string, Promise<ServiceAnswer>>();
  readonly #said = new Set<string>();
  readonly #counts = { asked: 0, failed: 0, cached: 0, microUsd: 0 };

  constructor(parts: Parts) {
    const { file, inputs } = parts;
    this.#parts = parts;
    this.#outside = new Outside(inputs.services);
    for (const { member, service } of servicesOf(inputs.agent)) {
      const ownFile = swarmOf(inputs.agent)?.swarm.members.find(({ name }) => name === member)?.file ?? file;
      const codeHash = service.codeHash ?? hash("sha256", modulesOf(ownFile).map(hashSource).join(" "));
      const address = member === undefined ? service.address : serviceOfMember(member, service.address);
      this.#services.set(`${address} ${service.name}`, { member, service, codeHash });
    }
  }

  /** Undefined if nothing was asked. */
  get spending(): string | undefined {
    const { asked, failed, cached, microUsd } = this.#counts;
    if (asked + cached === 0) return undefined;
    const cost = microUsd > 0 ? ` (${moneyText(microUsd / 1e6)} USD)` : "";
    const failures = failed > 0 ? `, of which ${failed} failed and will be asked again` : "";
    return `services: ${plural(asked, "new question")}${cost}${failures}, ${plural(cached, "cached answer")}`;
  }

  /** @throws {ModelStop} at the cap, and at an interrupt */
  readonly ask: AskService = (question, outside = this.#outside) => {
    const { service: address, request, own, count, repeat } = question;
    const kept = this.#services.get(`${address} ${own.name}`);
    if (kept === undefined) return callService(outside, question);
    const identity = [kept.codeHash, own.name, request ?? null, own.marketMs, count, repeat ?? null];
    const key = `service ${hash("sha256", exactJson(identity), "base64url")}`;
    const answer = this.#answers.get(key) ?? this.#findOrBuy(key, kept, question, outside);
    this.#answers.set(key, answer);
    return answer;
  };

  async #findOrBuy(
    key: string,
    { service }: KeptService,
    question: ServiceQuestion,
    outside: Outside,
  ): Promise<ServiceAnswer> {
    const { model, asksAnew, log } = this.#parts;
    const microUsd = service.costMicroUsd ?? 0;
    const cache = await model.cache();
    const known = asksAnew ? undefined : (cache.find(key) as ServiceAnswer | undefined);
    if (known !== undefined) {
      this.#counts.cached++;
      model.countCachedService(microUsd);
      return known;
    }
    if (microUsd > 0)
      this.#sayOnce(
        `cost ${service.name}`,
        `Each question to ${service.name} counts as ${microUsd / 1e6} USD, up to a cap of ${moneyText(model.usdMax)} USD (--max-cost)`,
      );
    return model.payService(microUsd, async () => {
      let waitedMs = 0;
      const timeText = (ms: number): string => formatDuration(ms * NS_PER_MILLISECOND);
      using _ = setInterval(() => {
        waitedMs += STILL_WAITING_MS;
        log(
          `waiting for ${service.name} since ${timeText(waitedMs)}; its timeout is ${formatDuration(service.timeoutNs)}`,
        );
      }, STILL_WAITING_MS);
      const answer = await callService(outside, question);
      this.#counts.asked++;
      this.#counts.microUsd += microUsd;
      const flush = microUsd > 0 || answer.tookNs >= WORTH_A_FLUSH_NS;
      const { error } = answer.content;
      if (error === undefined) cache.keep(key, answer, { flush });
      else {
        this.#counts.failed++;
        this.#sayOnce(
          `failure ${service.name}`,
          `warning: ${printable(error)}. The run goes on, and counts such failures`,
        );
      }
      return answer;
    });
  }

  #sayOnce(subject: string, text: string): void {
    if (!this.#said.has(subject)) this.#parts.log(text);
    this.#said.add(subject);
  }

  /** Waits until the answers that are being paid for are on disk. */
  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.allSettled(this.#answers.values());
    this.#outside.close();
  }
}
