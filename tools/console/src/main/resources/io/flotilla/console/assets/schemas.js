// The form that registers a schema: an edit withdraws the verdict on the earlier text, with its button to register that text.

document.addEventListener("input", () => {
  document.getElementById("checked")?.remove();
  document.getElementById("unchecked").hidden = false;
});
