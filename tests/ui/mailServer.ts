/** A real SMTP server, Debian's aiosmtpd, that takes mail for any address. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { createInterface } from "node:readline";

export interface Mail {
  to: string;
  subject: string;
  text: string;
}

const SERVER = `
import email, email.policy, json, sys
from aiosmtpd.controller import Controller
class Handler:
    async def handle_DATA(self, server, session, envelope):
        mail = email.message_from_bytes(envelope.content, policy=email.policy.default)
        text = mail.get_body(["plain"]).get_content()
        print(json.dumps({"to": ",".join(envelope.rcpt_tos), "subject": mail["subject"], "text": text}))
        return "250 OK"
Controller(Handler(), hostname=sys.argv[1], port=int(sys.argv[2]), server_hostname="mail.test").start()
print("ready")
sys.stdin.read()
`;

/** The list fills as mail arrives. The server ends with this process. */
export async function mailServer(host: string, port: number): Promise<Mail[]> {
  const server = spawn("/usr/bin/python3", ["-uc", SERVER, host, String(port)], { stdio: ["pipe", "pipe", "inherit"] });
  const lines = createInterface(server.stdout);
  const [first] = await Promise.race([once(lines, "line"), once(server, "exit")]);
  if (first !== "ready") throw new Error("the mail server did not start; it needs python3-aiosmtpd");
  const mails: Mail[] = [];
  lines.on("line", (line) => mails.push(JSON.parse(line)));
  return mails;
}
