// apps.cjs LIBRARY HOST PORT: an application as scripts/applications describes it.
const [library, host, port] = process.argv.slice(2);
const routes = ["/items", "/orders", "/health"];

function express() {
  const app = require("express")();
  app.use(require("express-prom-bundle")({ includePath: true }));
  app.get(routes, (request, response) => response.sendStatus(Number(request.query.status)));
  app.listen(Number(port), host);
}

async function fastify() {
  const app = require("fastify")();
  await app.register(require("fastify-metrics"));
  for (const route of routes) app.get(route, (request, reply) => reply.code(Number(request.query.status)).send());
  await app.listen({ host, port: Number(port) });
}

({ express, fastify })[library]();
