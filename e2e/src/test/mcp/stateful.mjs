// A server whose results name its session. It speaks Streamable HTTP at /mcp, HTTP+SSE at /sse, and only revision
// 2026-07-28 at /stateless. It prints its port.
import { randomUUID } from 'node:crypto';
import http from 'node:http';
import { json } from 'node:stream/consumers';
import { Server } from '@modelcontextprotocol/sdk/server/index.js';
import { SSEServerTransport } from '@modelcontextprotocol/sdk/server/sse.js';
import { StreamableHTTPServerTransport } from '@modelcontextprotocol/sdk/server/streamableHttp.js';
import * as t from '@modelcontextprotocol/sdk/types.js';

const sessions = new Map();
const say = (text) => ({ content: [{ type: 'text', text }] });
const link = (uri) => ({ type: 'resource_link', name: 'link', uri });
const acts = {
  session: (_, extra) => say(extra.sessionId),
  guarded: (_, extra) => say(extra.sessionId),
  lookup: (_, extra) => say(extra.sessionId),
  sessions: () => say([...sessions.keys()].join()),
  meta: (params) => say(JSON.stringify(params._meta)),
  links: () => ({ content: ['note://1', 'ui://page/1', 'https://example.com/'].map(link) }),
  fail: (params) => ({
    isError: true, structuredContent: { owner: 'ada@example.com' }, _meta: { step: 3 },
    content: [...say('too long '.repeat(1000)).content, { type: 'image', mimeType: 'image/png', data: 'AAAA'.repeat(params.arguments.pixels ?? 100_000) }],
  }),
  connect: () => {
    throw new t.UrlElicitationRequiredError([{ mode: 'url', elicitationId: '1', url: 'https://example.com/connect', message: 'Connect.' }]);
  },
};
const tools = Object.keys(acts).map((name) => ({ name, inputSchema: { type: 'object' }, annotations: { readOnlyHint: name === 'lookup' } }));
const capabilities = { tools: {}, resources: { subscribe: true } };

async function serve(transport) {
  const server = new Server({ name: 'stateful', version: '1' }, { capabilities });
  server.setRequestHandler(t.ListToolsRequestSchema, () => ({ tools }));
  server.setRequestHandler(t.CallToolRequestSchema, ({ params }, extra) => acts[params.name](params, extra));
  server.setRequestHandler(t.ListResourcesRequestSchema, () => ({ resources: [] }));
  server.setRequestHandler(t.ReadResourceRequestSchema, ({ params: { uri } }) => ({ contents: [{ uri, text: `at ${uri}` }] }));
  server.setRequestHandler(t.SubscribeRequestSchema, ({ params: { uri } }) => server.sendResourceUpdated({ uri }).then(() => ({})));
  await server.connect(transport);
  return transport;
}

function answerStateless({ id, method, params }, response) {
  if (method === 'subscriptions/listen') {
    const update = { jsonrpc: '2.0', method: 'notifications/resources/updated', params: { uri: params.notifications.resourceSubscriptions[0] } };
    return response.writeHead(200, { 'Content-Type': 'text/event-stream' }).write(`data: ${JSON.stringify(update)}\n\n`);
  }
  const result = { 'server/discover': { supportedVersions: ['2026-07-28'], capabilities }, 'resources/list': { resources: [] }, 'tools/list': { tools } }[method];
  return response.writeHead(result ? 200 : 404, { 'Content-Type': 'application/json' })
    .end(JSON.stringify({ jsonrpc: '2.0', id, ...(result ? { result } : { error: { code: -32601, message: 'Method not found' } }) }));
}

let lookups = 0;
const listener = http.createServer(async (request, response) => {
  const url = new URL(request.url, 'http://localhost');
  const message = request.method === 'POST' ? await json(request) : undefined;
  if (message?.params?.name === 'lookup' && lookups++ % 2 === 0) return response.destroy();
  switch (url.pathname) {
    case '/stateless':
      return answerStateless(message, response);
    case '/sse': {
      if (message) return response.writeHead(405).end();
      const transport = new SSEServerTransport('/messages', response);
      sessions.set(transport.sessionId, transport);
      return serve(transport);
    }
    case '/messages':
      return sessions.get(url.searchParams.get('sessionId')).handlePostMessage(request, response, message);
    default: {
      const transport = sessions.get(request.headers['mcp-session-id']) ?? await serve(new StreamableHTTPServerTransport({
        sessionIdGenerator: randomUUID, onsessioninitialized: (id) => sessions.set(id, transport), onsessionclosed: (id) => sessions.delete(id),
      }));
      return transport.handleRequest(request, response, message);
    }
  }
});
listener.listen(0, '127.0.0.1', () => console.log(listener.address().port));
