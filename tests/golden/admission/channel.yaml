kind: channel
name: a
spec: {type: webhook, url: "ftp://example.org"}
---
kind: channel
name: b
spec: {type: webhook, url: "https://user:secret@example.org/", timeout_seconds: 0, headers: {Authorization: x, "bad name": y}}
---
kind: channel
name: c
spec: {type: webhook, url: "not a url"}
---
kind: channel
name: no-messages
spec: {type: webhook, url: "https://example.org/", daily_limit: 0}
