import { usePermissions } from '../api/permissions'
import { Page } from '../ui/Shell'
import { WebhookList } from './WebhookList'

export default function WebhooksPage() {
  const mayWrite = usePermissions()('admin:hook:write')
  return (
    <Page title="Webhooks" lead="Other systems send events to these addresses. To send notifications, add a channel.">
      <WebhookList mayWrite={mayWrite} />
    </Page>
  )
}
