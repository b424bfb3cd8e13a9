// node provider.js PORT REDIRECT_URL: an OpenID Connect provider at which any name can log in.
// POST /groups/NAME replaces a user's groups with the JSON array in the body.
import { generateKeyPairSync } from "node:crypto";
import { createServer } from "node:http";
import { json, text } from "node:stream/consumers";
import Provider from "oidc-provider";

const [port, redirect] = process.argv.slice(2);
const groups = new Map();
const key = generateKeyPairSync("rsa", { modulusLength: 2048 }).privateKey.export({ format: "jwk" });

const provider = new Provider(`http://localhost:${port}`, {
  clients: [
    {
      client_id: "console",
      client_secret: "console-secret",
      redirect_uris: [redirect],
      grant_types: ["authorization_code", "refresh_token"],
    },
  ],
  jwks: { keys: [key] },
  claims: { openid: ["sub"], profile: ["name", "groups"] },
  conformIdTokenClaims: false,
  features: { devInteractions: { enabled: false } },
  pkce: { required: () => true },
  issueRefreshToken: () => true,
  rotateRefreshToken: true,
  ttl: { IdToken: 4 },
  findAccount: (_, name) => ({ accountId: name, claims: () => ({ sub: name, name, groups: groups.get(name) }) }),
});

async function logIn(request, response) {
  const form = new URLSearchParams(await text(request));
  if (form.has("cancel")) return provider.interactionFinished(request, response, { error: "access_denied" });
  const accountId = form.get("user");
  const grant = new provider.Grant({ accountId, clientId: "console" });
  grant.addOIDCScope("openid profile");
  return provider.interactionFinished(request, response, {
    login: { accountId },
    consent: { grantId: await grant.save() },
  });
}

const protocol = provider.callback();
createServer(async (request, response) => {
  const [, first, second] = request.url.split("/");
  if (first === "groups") {
    groups.set(second, await json(request));
    response.end();
  } else if (first !== "interaction") {
    protocol(request, response);
  } else if (request.method === "POST") {
    await logIn(request, response);
  } else {
    response.setHeader("Content-Type", "text/html");
    response.end(`<link rel="icon" href="data:,"><form method="post">
      <input name="user"> <button>Sign in</button> <button name="cancel">Cancel</button></form>`);
  }
}).listen(Number(port), "127.0.0.1");
