@import io.flotilla.console.groups.Trend
@param Trend trend
<svg class="trend" viewBox="0 0 100 100" preserveAspectRatio="none" aria-hidden="true">
  <polygon points="0,100 ${trend.points()} 100,100"></polygon>
  <polyline points="${trend.points()}"></polyline>
</svg>
