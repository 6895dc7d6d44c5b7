// Portkey's gateway as it is, but on loopback: it has no option for that.
import { Server } from 'node:net'

const { listen } = Server.prototype
Server.prototype.listen = function (port, ...rest) {
  return listen.call(this, port, '127.0.0.1', ...rest.filter((it) => typeof it === 'function'))
}
await import('@portkey-ai/gateway/build/start-server.js')
