/**
 * The ref of a dialog's form. It moves the focus to the first field if that is an empty text field, so that the user can type at once.
 * Any other dialog keeps the focus itself, so that a repeated Enter does not submit it.
 */
export function focusEmptyField(form: HTMLFormElement | null): void {
  const first = form?.querySelector('input, select, textarea')
  const isText = first instanceof HTMLTextAreaElement || (first instanceof HTMLInputElement && first.type === 'text')
  if (isText && first.value === '') first.focus()
}
