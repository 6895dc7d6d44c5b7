// Calls a tool through mcp-remote, as a client that knows only stdio. Usage: remote.mjs URL TOOL
import { join } from 'node:path'
import { Client } from '@modelcontextprotocol/sdk/client/index.js'
import { StdioClientTransport } from '@modelcontextprotocol/sdk/client/stdio.js'

const [url, name] = process.argv.slice(2)
const client = new Client({ name: 'test', version: '1' })
const command = join(import.meta.dirname, 'node_modules/.bin/mcp-remote')
await client.connect(new StdioClientTransport({ command, args: [url], env: process.env }), { timeout: 300_000 })
console.log((await client.callTool({ name, arguments: {} })).content[0].text)
await client.close()
