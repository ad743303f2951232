"""Signs with public clients what was sent to their services, and what these would send back.

Reads requests by name. Gives for each sent one the signature that it carries and the client's, for the others the
client's alone. Nothing but the clients' signing functions is called.
"""

import hashlib
import json
import sys
from datetime import datetime, timezone
from urllib.parse import parse_qs, urlsplit

from dingtalkchatbot.chatbot import DingtalkChatbot
from slack_sdk.signature import SignatureVerifier
from standardwebhooks import Webhook
from tencentcloud.common.sign import Sign
from twilio.request_validator import RequestValidator


def read(request):
    head, body = request.split("\r\n\r\n", 1)
    line, *headers = head.split("\r\n")
    headers = {name.lower(): value for name, value in (it.split(": ", 1) for it in headers)}
    return urlsplit(line.split(" ")[1]), headers, body


def webhook(secret, request):
    _, headers, body = read(request)
    at = datetime.fromtimestamp(int(headers["webhook-timestamp"]), timezone.utc)
    return headers["webhook-signature"], Webhook(secret).sign(headers["webhook-id"], at, body)


def dingtalk(secret, request):
    query = parse_qs(read(request)[0].query)
    robot = DingtalkChatbot("https://oapi.dingtalk.com/robot/send?access_token=t", secret)
    robot.start_time = int(query["timestamp"][0]) / 1000
    robot.update_webhook()
    signed = parse_qs(urlsplit(robot.webhook).query)
    assert signed["timestamp"] == query["timestamp"], signed
    return query["sign"][0], signed["sign"][0]


def tencent(secret, request):
    _, headers, body = read(request)
    at, names = int(headers["x-tc-timestamp"]), ["content-type", "host", "x-tc-action"]
    signed = "".join(f"{name}:{headers[name].lower()}\n" for name in names)
    body = hashlib.sha256(body.encode()).hexdigest()
    canonical = "\n".join(["POST", "/", "", signed, ";".join(names), body])
    date = datetime.fromtimestamp(at, timezone.utc).strftime("%Y-%m-%d")
    canonical = hashlib.sha256(canonical.encode()).hexdigest()
    to_sign = f"TC3-HMAC-SHA256\n{at}\n{date}/sms/tc3_request\n{canonical}"
    return headers["authorization"].split("Signature=")[1], Sign.sign_tc3(secret, date, "sms", to_sign)


def slack(secret, body):
    return SignatureVerifier(secret).generate_signature(timestamp="1700000000", body=body)


def twilio(secret, url):
    return RequestValidator(secret).compute_signature(url, {"Digits": "1", "CallSid": "CA1"})


clients = {"webhook": webhook, "dingtalk": dingtalk, "tencent": tencent, "slack": slack, "twilio": twilio}
asked = json.loads(sys.argv[1])
print(json.dumps({name: clients[name](*question) for name, question in asked.items()}))
