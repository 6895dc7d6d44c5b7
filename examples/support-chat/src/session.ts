import { connect } from "./connect-ai-sdk";

export interface Site {
  gateway: string;
  model: string;
  customers: string[];
  customer?: string;
}

export type Connection = ReturnType<typeof openChat>;

/** A stream ends when its token expires, so a token is replaced well before that. */
const RENEWAL_MARGIN = 5 * 60_000;

/** Connects to the customer's current chat. Its name survives a reload, and its history is in the gateway. */
export function openChat(gateway: string, customer: string) {
  let current = { token: "", expiresAt: "", customer };
  async function headers() {
    if (!(Date.parse(current.expiresAt) - Date.now() > RENEWAL_MARGIN)) {
      const response = await fetch("/api/token");
      const issued = response.ok && (await response.json());
      if (issued?.customer !== customer) throw new Error("The login has ended.");
      current = issued;
    }
    return { Authorization: `Bearer ${current.token}` };
  }
  const id = localStorage.getItem(`chat-${customer}`) ?? startChat(customer);
  const url = `${gateway}/v1/agents/support`;
  // Unlike addToolApprovalResponse, this route also answers at once while another reply is streaming.
  const confirm = async (waitId: string, confirmed: boolean) =>
    fetch(`${url}/sessions/${id}/waits/${waitId}/answer`, {
      method: "POST",
      headers: { ...(await headers()), "Content-Type": "application/json" },
      body: JSON.stringify({ confirmed }),
    });
  return { ...connect(url, id, headers), confirm };
}

export function startChat(customer: string): string {
  const id = crypto.randomUUID();
  localStorage.setItem(`chat-${customer}`, id);
  return id;
}

export async function signIn(customer: string): Promise<void> {
  await fetch("/api/login", { method: "POST", body: JSON.stringify({ customer }) });
  location.reload();
}
