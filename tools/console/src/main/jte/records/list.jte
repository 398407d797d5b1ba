@import io.flotilla.console.records.Listing
@import io.flotilla.console.records.RecordPages
@import io.flotilla.console.records.TypeChoices
@import io.flotilla.console.web.*
@import java.util.List
@param Visit visit
@param RecordPages.Model model
!{Attempt<Listing> listing = model.listing();}
!{String topic = visit.text("topic"); boolean tail = !visit.text("tail").isEmpty();}
@template.topics.frame(visit = visit, topic = topic, head = @`
  <link rel="stylesheet" href="/assets/records.css">
  <script type="module" src="/assets/records.js"></script>
  <script type="module" src="/assets/search.js"></script>
  @if(tail)<script type="module" src="/assets/tail.js"></script>@endif
`, content = @`
  <form class="toolbar filters" method="get" action="${visit.path()}">
    <label>Search <input type="search" name="q" value="${visit.text("q")}" maxlength="200" placeholder="In keys, values and headers"></label>
    <label>Match @template.ui.select(visit = visit, name = "match", options = List.of("exact", "Exact text", "nocase", "Ignore case", "regex", "Regular expression"))</label>
    <label class="field">Find a key <input name="key" value="${visit.text("key")}" placeholder="The whole key" title="Lists the records of exactly this key. For a number, choose its type under Keys." autocomplete="off" autocapitalize="off" spellcheck="false"></label>
    <label class="field">Field or header <input name="field" value="${visit.text("field")}" maxlength="200" placeholder="customer.id = 42 and total > 9.5" title="Compare with = != &lt; &lt;= &gt; &gt;= or ~ (contains). Start a field of the key with key: and a header with header:" autocomplete="off" autocapitalize="off" spellcheck="false"></label>
    <span class="break"></span>
    @if(tail)
      <input type="hidden" name="tail" value="1">
    @else
      <label>From @template.ui.select(visit = visit, name = "from", options = List.of("end", "Newest", "start", "Oldest", "offset", "An offset", "time", "A time"))</label>
      @template.ui.position(visit = visit)
    @endif
    <label>Partitions <input name="partition" value="${visit.text("partition")}" size="7" placeholder="All" title="A number, or a range such as 0-9" autocomplete="off"></label>
    <label>Format @template.ui.select(visit = visit, name = "format", submit = true, options = List.of("json", "JSON", "text", "Text", "hex", "Hex"))</label>
    <label>Keys @template.ui.select(visit = visit, name = "keys", submit = true, options = TypeChoices.optionsAfter("", "Auto"))</label>
    <label>Values @template.ui.select(visit = visit, name = "values", submit = true, options = TypeChoices.optionsAfter("", "Auto"))</label>
    <label class="check" title="Hides the records of aborted and open transactions"><input type="checkbox" name="committed" value="1" checked="${!visit.text("committed").isEmpty()}" data-submit> Committed only</label>
    <button>Show</button>
    <span class="break"></span>
    @template.records.columns(visit = visit, offered = listing.failed() ? List.<String>of() : listing.get().columns().offered())
    @if(model.subjects().isOn())
      <%-- A script takes only the rows, and a registry that has just failed would only delay the page. --%>
      @template.records.subjects(visit = visit, subjects = model.subjects(), offers = !visit.isFromScript() && (listing.failed() ? listing.refusal().status() == 400 : listing.get().unmarked() == null))
    @endif
  </form>
  @if(listing.failed())
    <p class="notice bad" id="problem" role="alert">@template.ui.prose(text = listing.problem())</p>
  @else
    @template.records.results(visit = visit, listing = listing.get(), tail = tail)
  @endif
`)
