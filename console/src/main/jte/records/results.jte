@import io.flotilla.client.records.Found
@import io.flotilla.console.records.Listing
@import io.flotilla.console.web.*
@param Visit visit
@param Listing listing
@param boolean tail
!{var page = listing.page(); String topic = visit.text("topic"); boolean search = !visit.text("q").isEmpty();}
!{boolean atAnEnd = visit.text("after").isEmpty() && visit.text("before").isEmpty() && !visit.text("from").matches("offset|time");}
<div id="gaps">
  @if(!page.unavailable().isEmpty())
    <p class="notice warn"><strong>Some records are missing.</strong>
      No leader answered in time for ${page.unavailable().size() == 1 ? "partition" : "partitions"}
      @for(int partition : page.unavailable())<a href="${Links.partition(topic, partition)}">${partition}</a>${partition == page.unavailable().last() ? "." : ","} @endfor
    </p>
  @endif
  @if(listing.undecoded() != null)
    <p class="notice warn"><strong>Some records were not decoded</strong>, so they are ${search ? "searched" : "shown"} as bytes: ${listing.undecoded()}</p>
  @endif
  @if(listing.leftOut() > 0)
    <p class="notice info">A page reads ${listing.partitions().size()} partitions, here ${listing.partitions().get(0)} to ${listing.partitions().get(listing.partitions().size() - 1)}.
      <a href="${listing.nextPartitions(visit)}">Go on with the other ${Formats.number(listing.leftOut())}</a>.</p>
  @endif
</div>
<section class="card">
  <header class="records-head">
    <h2>${tail ? "Live tail, newest first" : listing.summary(search)}</h2>
    <div class="row">
      @if(tail)
        <a class="button" href="${visit.link("tail", "")}">Leave the tail</a>
      @else
        <a class="button" href="${visit.link("tail", "1", "from", "", "at", "", "after", "", "before", "")}">Live tail</a>
      @endif
      @if(!visit.readOnly())<a class="button primary" href="${visit.path()}/new">Produce</a>@endif
    </div>
  </header>
  <ol class="records" id="records" data-poll="${tail ? listing.poll(visit) : null}">
    @for(Found found : page.found())
      <li>@template.records.record(visit = visit, found = found, rendering = listing.rendering())</li>
    @endfor
    @if(tail && page.remaining() > 0 && !visit.text("seen").isEmpty())
      <li class="muted">Skipped ${Formats.count(page.remaining(), "offset")} to keep up.</li>
    @endif
  </ol>
  @if(page.found().isEmpty())
    @if(tail)
      @template.ui.empty(title = "Waiting for records", content = @`They appear here within a second.`)
    @elseif(!page.unavailable().isEmpty() && page.covered() == 0)
      @template.ui.empty(title = "No records could be read", content = @`Follow the links above to see why, or reload the page.`)
    @elseif(search)
      @template.ui.empty(title = listing.stoppedEarly() ? "No match so far" : "No match", content = @`
        The search looks for this exact text, with its case.
        @if(listing.stoppedEarly())It reads a limited amount at a time, and can continue where it stopped.@endif
      `)
    @elseif(atAnEnd && page.remaining() == 0)
      @template.ui.empty(title = "No records yet", content = @`
        Start the live tail to see them arrive, or write some with <code>flotilla produce ${topic}</code>.
      `)
    @else
      @template.ui.empty(title = "No records here", content = @`Read on with the buttons below, or choose another start.`)
    @endif
  @endif
  @if(!tail && (!atAnEnd || page.remaining() > 0 || !page.found().isEmpty()))
    <nav class="pager" aria-label="Pages">
      <span class="muted">${listing.rest()}</span>
      @if(!atAnEnd)<a class="button" rel="prev" href="${listing.back(visit)}">${listing.forward() ? "Older" : "Newer"}</a>@endif
      @if(page.remaining() > 0)
        <a class="button" rel="next" href="${listing.onward(visit)}">${search ? "Continue the search" : listing.forward() ? "Newer" : "Older"}</a>
      @endif
    </nav>
  @endif
</section>
