const KEY = "millrace.theme";
const system = matchMedia("(prefers-color-scheme: dark)");

export function isDark() {
  return document.documentElement.dataset.theme === "dark";
}

/** Choosing the system's theme forgets the choice, so that the console follows the system again. */
export function toggleTheme() {
  if (isDark() === system.matches) {
    localStorage.setItem(KEY, isDark() ? "light" : "dark");
  } else {
    localStorage.removeItem(KEY);
  }
  apply();
}

function apply() {
  document.documentElement.dataset.theme = localStorage.getItem(KEY) ?? (system.matches ? "dark" : "light");
  dispatchEvent(new Event("themechange"));
}

system.addEventListener("change", apply);
apply();
