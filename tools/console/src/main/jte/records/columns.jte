<%-- The choice of columns. The chosen ones come first, so that the form keeps their order. --%>
@import io.flotilla.console.records.Columns
@import io.flotilla.console.web.Visit
@import java.util.List
@param Visit visit
@param List<String> offered
!{var chosen = Columns.chosen(visit);}
<details class="more" id="columns">
  <summary>Columns@if(!chosen.isEmpty()) <span class="badge">${chosen.size()}</span>@endif</summary>
  <div class="choices">
    @for(String name : chosen)<label class="check mono"><input type="checkbox" name="column" value="${name}" checked><bdi>${name}</bdi></label>@endfor
    @for(String name : offered)<label class="check mono"><input type="checkbox" name="column" value="${name}"><bdi>${name}</bdi></label>@endfor
  </div>
  <div class="toolbar">
    <label class="field">Another field <input name="column" maxlength="200" placeholder="items[0].sku, key:region or header:trace" autocomplete="off" autocapitalize="off" spellcheck="false"></label>
    <button>Show columns</button>
    @if(!chosen.isEmpty())<a class="button" href="${visit.link("column", "")}">Show whole values</a>@endif
  </div>
</details>
