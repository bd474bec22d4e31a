/** The site's theme: VitePress's default theme, plus a component that draws Mermaid diagrams. */
import { useData } from "vitepress";
import DefaultTheme from "vitepress/theme";
import { h, onMounted, ref, watch } from "vue";
import "./brand.css";

let drawnCount = 0;

const MermaidDiagram = {
  props: ["source"],
  setup(props) {
    const { isDark } = useData();
    const svg = ref("");
    const draw = async () => {
      // Mermaid is large and needs a browser, so only pages with a diagram load it.
      if (import.meta.env.SSR) return;
      const { default: mermaid } = await import("mermaid");
      mermaid.initialize({
        startOnLoad: false,
        theme: isDark.value ? "dark" : "default",
        themeCSS: "p { line-height: 1.5; }",
        sequence: { mirrorActors: false },
      });
      drawnCount += 1;
      svg.value = (
        await mermaid.render(`diagram-${drawnCount}`, decodeURIComponent(props.source))
      ).svg;
    };
    onMounted(draw);
    watch(isDark, draw);
    return () => h("div", { innerHTML: svg.value });
  },
};

export default {
  extends: DefaultTheme,
  enhanceApp({ app }) {
    app.component("MermaidDiagram", MermaidDiagram);
  },
};
