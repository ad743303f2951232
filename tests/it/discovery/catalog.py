"""Feeds the catalogues of a real Consul and of a node alike, and compares them: PROGRAM CONSUL NODE"""

import os
import subprocess
import sys

import consul

program, *servers = sys.argv[1:]
token = os.environ["TOKEN"]
web = {"Service": "web", "Port": 9100, "Tags": ["a"], "Meta": {"rack": "7"}}
db = {"Service": "db", "ID": "db/1", "Address": "127.0.10.21", "Port": 9100}
steps = [
    lambda it: it.register("one", "127.0.10.21", service=web, node_meta={"external-node": "true"}),
    lambda it: it.register("two", "127.0.10.22", service=web, check={"Name": "alive", "ServiceID": "web"}),
    lambda it: it.register("one", "127.0.10.29", service=db, skip_node_update=True),
    lambda it: it.register("one", "127.0.10.23"),
    lambda it: it.register("two", "127.0.10.22", service={**web, "Tags": ["b"]}),
    lambda it: it.deregister("two", check_id="alive"),
    lambda it: it.deregister("unknown"),
    lambda it: it.deregister("one", service_id="unknown"),
    lambda it: it.deregister("one", service_id="web"),
    lambda it: it.deregister("TWO"),
    lambda it: it.deregister("one"),
]
FIELDS = ["Node", "Address", "ServiceID", "ServiceAddress", "ServicePort", "ServiceTags"]


def after(step, server):
    host, port = server.split(":")
    # The client repeats a token in the body, in a field that Consul 1.7 refuses.
    client = consul.Consul(host=host, port=int(port), token=None if server == servers[0] else token)
    assert step(client.catalog) is True
    instances = client.catalog.service("web")[1] + client.catalog.service("db")[1]
    command = [program, "catalog", "services", f"-http-addr={server}", "-node=one", "-tags"]
    return {
        "instances": sorted([it[field] for field in FIELDS] + [it["ServiceMeta"].get("rack")] for it in instances),
        "health": sorted(it["Node"]["Node"] for it in client.health.service("web")[1]),
        "agent": "web" in client.agent.services(),
        "command": subprocess.check_output(command, env={"CONSUL_HTTP_TOKEN": token}),
    }


for n, step in enumerate(steps):
    expected, actual = (after(step, server) for server in servers)
    assert actual == expected, (n, actual, expected)
