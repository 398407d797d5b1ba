// The form that produces a record: a field shows the template of its schema, and a button inserts it.

for (const select of document.querySelectorAll("[data-encodes]")) {
  const field = select.form.elements[select.dataset.encodes];
  const button = document.getElementById(`${field.name}-template`);
  const template = () => select.selectedOptions[0].dataset.template ?? "";
  const offer = () => {
    button.hidden = !template();
    // An empty key is no key, as its placeholder says.
    if (field.name === "value") field.placeholder = template();
  };
  select.addEventListener("change", offer);
  button.addEventListener("click", () => {
    field.focus();
    field.select();
    // Unlike setting the value, this lets the user undo it.
    if (!document.execCommand("insertText", false, template())) field.value = template();
  });
  offer();
}
