// Sphinx ranks a word in any heading like one in the title. This puts the pages that are about that word first.
document.addEventListener("DOMContentLoaded", () => {
  if (typeof Scorer === "undefined") return;
  const query = (new URLSearchParams(location.search).get("q") ?? "").trim().toLowerCase();
  Scorer.score = ([, title, anchor, , score]) => {
    const isInTitle = !anchor && ` ${title.toLowerCase()}`.includes(` ${query}`);
    return isInTitle ? score + Scorer.title : score;
  };
});
