import { useChat } from '@ai-sdk/react'
import { lastAssistantMessageIsCompleteWithApprovalResponses as hasConfirmed, lastAssistantMessageIsCompleteWithToolCalls as hasRunTools } from 'ai'
import { createRoot } from 'react-dom/client'
import { connect } from '../../../../examples/support-chat/src/connect-ai-sdk.ts'
import { headers, id, locate, tools, url } from './page.js'
import { View, waitRow } from './view.jsx'

const { chat, post } = connect(url, id, headers, {
  sendAutomaticallyWhen: (it) => hasConfirmed(it) || hasRunTools(it),
  onToolCall: ({ toolCall }) => void chat.addToolOutput({ tool: toolCall.toolName, toolCallId: toolCall.toolCallId, output: locate() }),
})

function rowsOf(message, part) {
  if (part.type === 'text') return [{ kind: message.role, text: part.text }]
  if (part.type === 'data-wait') return [waitRow(part.data, post)]
  if (part.type === 'data-error') return [{ kind: 'error', text: part.data.code }]
  if (!part.toolCallId) return []
  const answer = (approved) => () => chat.addToolApprovalResponse({ id: part.approval.id, approved })
  const state = { 'output-available': 'done', 'output-error': 'failed' }[part.state] ?? 'pending'
  return [{ kind: 'call', text: `${part.type.slice('tool-'.length)} ${state}`, buttons: part.state === 'approval-requested' ? { Confirm: answer(true), Decline: answer(false) } : {} }]
}

function App() {
  const { messages, status, sendMessage } = useChat({ chat })
  const rows = messages.flatMap((message) => message.parts.flatMap((part) => rowsOf(message, part)).map((row, i) => Object.assign(row, { key: `${message.id} ${i}` })))
  return <View rows={rows} busy={status === 'submitted' || status === 'streaming'} send={(text) => sendMessage({ text }, { body: { clientTools: tools } })} stop={() => post('/interrupt')} />
}

createRoot(document.querySelector('div')).render(<App />)
