// The client that the conformance suite starts. It registers the scenario's server at a running gateway and uses it
// through /mcp, so the suite sees only what the gateway sends.
import { randomUUID } from 'node:crypto';
import { setTimeout as pause } from 'node:timers/promises';
import { Client } from '@modelcontextprotocol/sdk/client/index.js';
import { StreamableHTTPClientTransport } from '@modelcontextprotocol/sdk/client/streamableHttp.js';
import { ElicitRequestSchema } from '@modelcontextprotocol/sdk/types.js';

const { SIGNALBOX_URL: gateway, SIGNALBOX_KEY: key, MCP_CONFORMANCE_PROTOCOL_VERSION: revision } = process.env;
const context = JSON.parse(process.env.MCP_CONFORMANCE_CONTEXT ?? '{}');
const server = `s${randomUUID().slice(0, 8)}`;
const headers = { authorization: `Bearer ${key}`, 'content-type': 'application/json' };

async function manage(method, body) {
  const response = await fetch(`${gateway}/v1/mcp-servers/${server}`, { method, headers, body: JSON.stringify(body) });
  if (!response.ok) throw new Error(await response.text());
  return response.status === 204 ? {} : response.json();
}

async function use(client) {
  const own = (items, field) => items.filter((it) => it[field].startsWith(server));
  const tools = own((await client.listTools()).tools, 'name');
  const samples = { a: 2, b: 3, region: 'eu', schema: tools.find((it) => it.name.endsWith('2020_12_tool'))?.inputSchema };
  const pick = (values, test) => Object.fromEntries(Object.entries(values).filter(test));
  // The gateway refuses a null that the tool's schema does not allow, so such an argument is left out.
  const calls = context.toolCalls?.map((it) => ({ name: `${server}.${it.name}`, arguments: pick(it.arguments, ([, value]) => value !== null) }))
    ?? tools.map((it) => ({ name: it.name, arguments: pick(samples, ([name]) => it.inputSchema.properties?.[name]) }));
  for (const call of calls) console.log(JSON.stringify(await client.callTool(call)));
  for (const { uri } of own((await client.listResources()).resources, 'uri')) await client.readResource({ uri });
  for (const { name } of own((await client.listPrompts()).prompts, 'name')) await client.getPrompt({ name });
}

const client = new Client({ name: 'conformance', version: '1' }, { capabilities: { elicitation: { form: { applyDefaults: true } } } });
client.setRequestHandler(ElicitRequestSchema, () => ({ action: 'accept', content: {} }));
let status = await manage('PUT', {
  transport: 'http', url: process.argv.at(-1), headers: revision === '2026-07-28' ? { 'MCP-Protocol-Version': revision } : {},
});
try {
  while (status.health !== 'up') {
    if (status.trouble) throw new Error(status.trouble);
    await pause(100);
    status = await manage('GET');
  }
  await client.connect(new StreamableHTTPClientTransport(new URL(`${gateway}/mcp`), { requestInit: { headers } }));
  await use(client);
} finally {
  await client.close();
  await manage('DELETE');
}
