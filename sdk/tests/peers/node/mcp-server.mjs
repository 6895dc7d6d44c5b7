// A server with sessions on the official MCP SDK for JavaScript. The arguments are the port and "current" or "previous".
// test_peers.py describes its tools.
import { createServer } from 'node:http'

const current = process.argv[3] === 'current'
const { McpServer } = await import(current ? '@modelcontextprotocol/server' : '@modelcontextprotocol/sdk/server/mcp.js')
const Transport = current
  ? (await import('@modelcontextprotocol/node')).NodeStreamableHTTPServerTransport
  : (await import('@modelcontextprotocol/sdk/server/streamableHttp.js')).StreamableHTTPServerTransport
const sessions = new Map()
let calls = 0

// The SDK leaves the table of sessions to the application. A new transport rejects everything but `initialize`.
async function open() {
  const server = new McpServer({ name: 'peer', version: '1' })
  server.registerTool('count', { description: 'Counts its calls.' }, () => ({ content: [{ type: 'text', text: String(++calls) }] }))
  server.registerTool('hang', { description: 'Never returns.' }, () => new Promise(() => console.log('working')))
  const transport = new Transport({ sessionIdGenerator: () => crypto.randomUUID(), onsessioninitialized: (id) => sessions.set(id, transport) })
  await server.connect(transport)
  return transport
}

const listening = createServer(async (request, response) => {
  const transport = sessions.get(request.headers['mcp-session-id']) ?? (await open())
  await transport.handleRequest(request, response)
}).listen(Number(process.argv[2]), '127.0.0.1', () => console.log(listening.address().port))
