import { execFileSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { AclOperations, AclPermissionTypes, ResourcePatternTypes, ResourceTypes } from "@platformatic/kafka";

import { HOST, PASSWORD } from "../fleet/servers.ts";
import { RealKafka } from "./broker.ts";

const CERTIFICATE = `req -x509 -newkey rsa:2048 -nodes -subj /CN=broker -addext subjectAltName=IP:${HOST} -keyout key.pem -out cert.pem`;
const LOGIN_MODULES = "org.apache.kafka.common.security";

/** A broker whose `url` takes TLS and the login of the user `desk`, who has no rights until `allow` grants them. */
export class SecureKafka extends RealKafka {
  /** The path of its certificate, which it has signed itself. */
  readonly certificate = join(this.folder, "cert.pem");

  constructor() {
    super();
    execFileSync("openssl", CERTIFICATE.split(" "), { cwd: this.folder, stdio: "ignore" });
    const parts = ["key.pem", "cert.pem"].map((name) => readFileSync(join(this.folder, name), "utf8"));
    writeFileSync(join(this.folder, "keystore.pem"), parts.join(""));
  }

  override get url(): string {
    return super.url.replace("kafka://", `kafkas://desk:${PASSWORD}@`);
  }

  /** Grants rights on all topics whose names begin with a prefix. */
  allow(prefix: string, ...rights: readonly (keyof typeof AclOperations)[]): Promise<void> {
    const creations = rights.map((right) => ({
      resourceType: ResourceTypes.TOPIC,
      resourceName: prefix,
      resourcePatternType: ResourcePatternTypes.PREFIXED,
      principal: "User:desk",
      host: "*",
      operation: AclOperations[right],
      permissionType: AclPermissionTypes.ALLOW,
    }));
    return this.asAdmin((admin) => admin.createAcls({ creations }));
  }

  protected override formatFlags(): string[] {
    return [256, 512].flatMap((bits) => ["--add-scram", `SCRAM-SHA-${bits}=[name=desk,password=${PASSWORD}]`]);
  }

  protected override async defaults(): Promise<RealKafka["settings"]> {
    const scram = `${LOGIN_MODULES}.scram.ScramLoginModule required;`;
    return {
      ...(await super.defaults()),
      "listener.security.protocol.map": "DIRECT:PLAINTEXT,LINE:SASL_SSL,CONTROLLER:PLAINTEXT",
      "ssl.keystore.type": "PEM",
      "ssl.keystore.location": join(this.folder, "keystore.pem"),
      "sasl.enabled.mechanisms": "PLAIN,SCRAM-SHA-256,SCRAM-SHA-512",
      "listener.name.line.plain.sasl.jaas.config": `${LOGIN_MODULES}.plain.PlainLoginModule required user_desk="${PASSWORD}";`,
      "listener.name.line.scram-sha-256.sasl.jaas.config": scram,
      "listener.name.line.scram-sha-512.sasl.jaas.config": scram,
      "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
      "super.users": "User:ANONYMOUS",
    };
  }
}
