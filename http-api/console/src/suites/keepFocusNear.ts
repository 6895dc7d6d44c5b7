/** Moves the focus from the button that removes a list's item to the button that adds one, which has `data-adds`. */
export function keepFocusNear(removeButton: Element): void {
  removeButton.parentElement?.parentElement?.querySelector<HTMLElement>(':scope > div > [data-adds]')?.focus()
}
