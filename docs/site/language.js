// The tabs of one page already switch together. This carries the reader's language over to the next page.
document.addEventListener("DOMContentLoaded", () => {
  for (const label of document.querySelectorAll(".tab-label")) {
    if (label.textContent === localStorage.getItem("language")) label.control.checked = true;
    label.addEventListener("click", () => localStorage.setItem("language", label.textContent));
  }
});
