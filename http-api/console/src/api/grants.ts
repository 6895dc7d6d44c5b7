interface Grant { namespace: string; permission: string }

/** Matches text against a pattern in which `*` stands for any text. */
export function matchesPattern(pattern: string, text: string): boolean {
  const [first = '', ...rest] = pattern.split('*')
  const last = rest.pop()
  if (last === undefined) return pattern === text
  let position = first.length
  for (const part of rest) {
    const found = text.indexOf(part, position)
    if (found < 0) return false
    position = found + part.length
  }
  return text.startsWith(first) && text.endsWith(last) && position <= text.length - last.length
}

/** Mirrors the gateway's check in order to hide what it would refuse. Administration needs an `admin:` grant in every namespace. */
export function allows(grants: Grant[], required: string): boolean {
  return grants.some(({ namespace, permission }) =>
    (!required.startsWith('admin:') || (permission.startsWith('admin:') && namespace === '*')) && matchesPattern(permission, required))
}
