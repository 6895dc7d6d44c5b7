// Other people's code at the other end: reads one JSON order from standard input, prints one JSON answer.
import { createRequire } from 'node:module';
import { readFileSync } from 'node:fs';
import { createHmac } from 'node:crypto';
import { sign, verify } from '@octokit/webhooks-methods';
import { Webhook } from 'standardwebhooks';

const require = createRequire(import.meta.url);
const { verifySlackRequest } = require('@slack/bolt/dist/receivers/verify-request');

const order = JSON.parse(readFileSync(0, 'utf8'));

// Returns a delivery of each sender that was signed at the time. The libraries of Linear and Slack can only verify.
async function deliveries(secret, time) {
  const { default: Stripe } = await import('stripe');
  const { Webhook: Svix } = await import('svix');
  const { LinearWebhookClient } = await import('@linear/sdk/webhooks');
  const timestamp = Math.floor(time / 1000);
  const body = JSON.stringify({
    id: 'é1', type: 'paid', action: 'create', webhookEvent: 'paid', object_kind: 'paid', webhookTimestamp: time,
  });
  const hmac = (text) => createHmac('sha256', secret).update(text).digest('hex');
  const signed = (prefix, Signer) => ({
    [`${prefix}-id`]: 'd1',
    [`${prefix}-timestamp`]: `${timestamp}`,
    [`${prefix}-signature`]: new Signer(secret).sign('d1', new Date(time), body),
  });
  const slack = { 'x-slack-request-timestamp': `${timestamp}`, 'x-slack-signature': `v0=${hmac(`v0:${timestamp}:${body}`)}` };
  Date.now = () => time;
  verifySlackRequest({ signingSecret: secret, body, headers: slack });
  new LinearWebhookClient(secret).verify(Buffer.from(body), hmac(body));
  const headers = {
    github: { 'X-Hub-Signature-256': await sign(secret, body), 'X-GitHub-Delivery': 'd1', 'X-GitHub-Event': 'paid' },
    jira: { 'X-Hub-Signature': await sign(secret, body), 'X-Atlassian-Webhook-Identifier': 'd1' },
    linear: { 'Linear-Signature': hmac(body), 'Linear-Delivery': 'd1' },
    stripe: { 'Stripe-Signature': Stripe.webhooks.generateTestHeaderString({ payload: body, secret, timestamp }) },
    svix: signed('svix', Svix),
    standard: signed('webhook', Webhook),
    gitlab: signed('webhook', Webhook),
    slack,
  };
  return { body, headers };
}

const orders = {
  deliveries: async () => {
    const now = Date.now();
    return { old: await deliveries(order.secret, now - 9 * 3_600_000), recent: await deliveries(order.secret, now) };
  },
  standard: () => new Webhook(order.secret).verify(order.body, order.headers) && true,
  githubSign: () => sign(order.secret, order.body),
  githubVerify: () => verify(order.secret, order.body, order.signature),
  slack: () => {
    verifySlackRequest({ signingSecret: order.secret, body: order.body, headers: order.headers });
    return true;
  },
};
try {
  console.log(JSON.stringify({ ok: await orders[order.what]() }));
} catch (e) {
  console.log(JSON.stringify({ ok: false, why: String(e.message) }));
}
