import { expect, test } from 'vitest'
import { streamReply } from './streamReply'

const events = (...chunks: object[]) => new Response(chunks.map((chunk) => `data: ${JSON.stringify(chunk)}\n\n`).join(''))
const text = (content: string) => ({ choices: [{ delta: { content } }] })

test('the pieces of a reply arrive in order', async () => {
  let reply = ''
  const reason = await streamReply(events(text('Hel'), text('lo'), { choices: [{ finish_reason: 'length' }] }, { choices: [] }), (piece) => { reply += piece })
  expect([reply, reason]).toEqual(['Hello', 'length'])
})

test('a refusal, an error in the stream and an early end are failures', async () => {
  const refusal = Response.json({ error: { message: 'The budget is used up.' } }, { status: 429 })
  await expect(streamReply(refusal, () => {})).rejects.toThrow('The budget is used up.')
  await expect(streamReply(events(text('Hel'), { error: { message: 'Overloaded' } }), () => {})).rejects.toThrow('Overloaded')
  await expect(streamReply(events(text('Hel')), () => {})).rejects.toThrow('before the reply was complete')
})
