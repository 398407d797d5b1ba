@import io.flotilla.console.web.*
@param Visit visit
@param Paging<?> paging
@if(paging.pages() > 1)
  <nav class="pager" aria-label="Pages">
    <span class="muted">Page ${paging.number()} of ${paging.pages()} · ${Formats.number(paging.total())} in all</span>
    @if(paging.number() > 1)<a class="button" rel="prev" href="${visit.link("page", String.valueOf(paging.number() - 1))}">Previous</a>@endif
    @if(paging.number() < paging.pages())<a class="button" rel="next" href="${visit.link("page", String.valueOf(paging.number() + 1))}">Next</a>@endif
  </nav>
@endif
