@import io.flotilla.broker.security.acl.Operation
@import io.flotilla.client.records.Found
@import io.flotilla.console.records.Listing
@import io.flotilla.console.records.RepublishForm
@import io.flotilla.console.records.TypeChoices
@import io.flotilla.console.web.*
@param Visit visit
@param Listing listing
@param boolean tail
!{var page = listing.page(); String topic = visit.text("topic"); boolean search = !listing.search().isEmpty(); boolean republish = RepublishForm.isOffered(visit);}
!{boolean byKey = !visit.text("key").isEmpty();}
!{boolean atAnEnd = visit.text("after").isEmpty() && visit.text("before").isEmpty() && listing.skipped() == 0 && !visit.text("from").matches("offset|time");}
<div id="gaps">
  @if(!page.unavailable().isEmpty())
    <p class="notice warn"><strong>Some records are missing.</strong>
      @if(!listing.leaderless().isEmpty())
        !{var leaderless = listing.leaderless();}
        No leader answered in time for ${leaderless.size() == 1 ? "partition" : "partitions"}
        @for(int partition : leaderless)@template.ui.partition(visit = visit, partition = new io.flotilla.client.TopicPartition(topic, partition), label = String.valueOf(partition))${partition == leaderless.get(leaderless.size() - 1) ? "." : ","} @endfor
      @endif
      @for(String cause : listing.causes().stream().limit(3).toList())@template.ui.prose(text = cause) @endfor
      @if(listing.causes().size() > 3)${Formats.count(listing.causes().size() - 3, "more partition")} failed.@endif
    </p>
  @endif
  @if(listing.undecoded() != null)
    <p class="notice warn"><strong>Some records were not decoded</strong>, so they are ${search ? "searched" : "shown"} as bytes: ${listing.undecoded()}</p>
  @endif
  @if(listing.unmarked() != null)
    <p class="notice info">Records that lack their schema's encoding are not marked. ${listing.unmarked()}</p>
  @endif
  @if(listing.leftOut() > 0 && (tail || !search))
    <p class="notice info">A page reads ${listing.partitions().size()} partitions@if(!byKey), here ${listing.partitions().get(0)} to ${listing.partitions().get(listing.partitions().size() - 1)}@endif.
      <a href="${listing.nextPartitions(visit)}">Go on with the other ${Formats.number(listing.leftOut())}</a>.</p>
  @endif
</div>
@if(!tail)
  @for(var field : listing.search().missingFields())
    <p class="notice warn" data-missing-field="${field.name()}" hidden="${listing.search().examined() == 0}">@template.ui.prose(text = field.message())</p>
  @endfor
@endif
!{var columns = listing.columns().names();}
<section class="card${columns.isEmpty() ? "" : " with-columns"}">
  <header class="records-head">
    <h2 id="summary">${tail ? "Live tail, newest first" : listing.summary()}</h2>
    <div class="row">
      <button type="button" id="utc" aria-pressed="false" title="Show times in UTC instead of local time">UTC</button>
      @if(tail)
        <a class="button" href="${visit.link("tail", "")}">Leave the tail</a>
      @else
        <a class="button" data-download="jsonl" href="${listing.download(visit, "jsonl")}" title="Download all matching records" aria-label="Download as JSON Lines">↓ JSON Lines</a>
        <a class="button" data-download="csv" href="${listing.download(visit, "csv")}" title="Download all matching records" aria-label="Download as CSV">↓ CSV</a>
        <a class="button" href="${visit.link("tail", "1", "from", "", "at", "", "after", "", "before", "")}">Live tail</a>
      @endif
      @if(!visit.readOnly() && visit.may().onTopic(Operation.WRITE, topic))<a class="button primary" href="${TypeChoices.carriedTo(visit.path() + "/new", visit)}">Produce</a>@endif
    </div>
  </header>
  <div class="task" id="download" hidden><progress aria-label="Download"></progress><span role="status"></span><button type="button">Stop and save</button></div>
  <div class="task" id="search" hidden><progress aria-label="Search"></progress><span role="status"></span><button type="button">Stop</button></div>
  <div class="sheet">
    <div class="line titles" aria-hidden="true"><span>Partition · offset</span><span id="zone">Time</span><span>Key</span>
      @if(columns.isEmpty())<span>Value</span>@else<span class="cells">@for(String name : columns)<span title="${name}"><bdi>${name}</bdi></span>@endfor</span>@endif
    </div>
    <ol class="records" id="records" data-poll="${tail ? listing.poll(visit) : null}" data-search="${search && !tail}" data-busy="${listing.busy()}"
        data-covered="${page.covered()}" data-remaining="${page.remaining()}" data-order="${listing.forward() ? "oldest first" : "newest first"}">
      @for(Found found : page.found())
        @template.records.row(visit = visit, found = found, rendering = listing.rendering(), columns = columns, republish = republish)
      @endfor
      @if(tail && !listing.busy() && page.remaining() > 0 && !visit.text("seen").isEmpty())
        <li class="muted skipped">Skipped ${Formats.count(page.remaining(), "offset")} to keep up.</li>
      @endif
    </ol>
  </div>
  @if(page.found().isEmpty())
    @if(tail)
      @template.ui.empty(title = "Waiting for records", content = @`They appear here within a second.`)
    @elseif(!page.unavailable().isEmpty() && page.covered() == 0)
      @template.ui.empty(title = "No records could be read", content = @`The notice above says why. Reload the page to try again.`)
    @elseif(search)
      @template.ui.empty(title = listing.goesOn() ? "No match so far" : page.unavailable().isEmpty() ? "No match" : "No match in the partitions that answered", content = @`
        @if(!byKey)The search looks at keys, values and headers, decoded where that is possible.
        @else The whole key must match, and its type too: the text 42 is not the int64 42. Choose the type under Keys.@endif
      `)
    @elseif(atAnEnd && page.remaining() == 0 && listing.leftOut() == 0)
      @template.ui.empty(title = "No records yet", content = @`
        Start the live tail to see them arrive, or write some with <code>flotilla produce ${topic}</code>.
      `)
    @else
      @template.ui.empty(title = "No records here", content = @`Read on with the buttons below, or choose another start.`)
    @endif
  @endif
  @if(!tail && (!atAnEnd || listing.goesOn() || !page.found().isEmpty()))
    <nav class="pager" aria-label="Pages">
      <span class="muted">${listing.rest()}</span>
      @if(!atAnEnd)<a class="button" rel="prev" href="${listing.back(visit)}">${listing.forward() ? "Older" : "Newer"}</a>@endif
      @if(listing.goesOn())
        <a class="button" rel="next" href="${listing.onward(visit)}">${search ? "Continue the search" : listing.forward() ? "Newer" : "Older"}</a>
      @endif
    </nav>
  @endif
</section>
