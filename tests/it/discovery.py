"""Does with a public client of Consul what scripts do: HOST PORT TARGET..."""

import os
import sys
import threading

import consul
from consul.exceptions import ACLPermissionDenied

host, port, *targets = sys.argv[1:]
client = consul.Consul(host=host, port=int(port), token=os.environ["TOKEN"])

for n, target in enumerate(targets):
    address, port_of = target.rsplit(":", 1)
    check = consul.Check.ttl("60s")
    done = client.agent.service.register(
        "python", service_id=f"Python {n}", address=address, port=int(port_of), tags=["a", f"n{n}"], check=check
    )
    assert done is True

assert "python" in client.catalog.services()[1]
_, all_of_them = client.catalog.service("python")
assert len(all_of_them) == len(targets), all_of_them
assert len(client.catalog.service("python", tag="n1")[1]) == 1
index, passing = client.health.service("python", passing=True)
assert passing == [], passing

# A question that waits is answered by what somebody else does.
answers = []
waiting = threading.Thread(
    target=lambda: answers.append(client.health.service("python", index=index, wait="30s", passing=True))
)
waiting.start()
assert client.agent.check.ttl_pass("service:Python 0") is True
waiting.join()
assert [it["Service"]["ID"] for it in answers[0][1]] == ["Python 0"], answers
assert int(answers[0][0]) > int(index), answers

assert client.status.leader()
assert len(client.catalog.datacenters()) == 1
assert len(client.catalog.nodes()[1]) == len(targets)
assert client.agent.checks()["service:Python 0"]["Status"] == "passing"

assert client.agent.service.register("python", service_id="extra/1", address="127.0.10.29", port=1)
assert client.agent.service.deregister("extra/1")
assert len(client.catalog.service("python")[1]) == len(targets)
try:
    consul.Consul(host=host, port=int(port), token="nobody").catalog.services()
    raise SystemExit("a wrong token was taken")
except ACLPermissionDenied as refused:
    assert "Permission denied" in str(refused), refused
