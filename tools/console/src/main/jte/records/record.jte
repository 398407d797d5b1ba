@import io.flotilla.wire.text.Amounts
@import io.flotilla.client.records.Found
@import io.flotilla.client.records.Outcome
@import io.flotilla.client.records.RecordBrowser
@import io.flotilla.console.records.HeaderText
@import io.flotilla.console.records.Rendering
@import io.flotilla.console.records.TypeChoices
@import io.flotilla.console.web.*
@param Visit visit
@param Found found
@param Rendering rendering
@param boolean republish
@param boolean single = false
!{String topic = visit.text("topic"); String link = Links.topic(topic) + "/records/" + found.partition() + "/" + found.offset();}
!{String command = "flotilla consume " + topic + " --partition " + found.partition() + " --offset " + found.offset() + " -n " + (found.nextOffset() - found.offset());}
<div class="record-meta">
  @if(!single)<a href="${TypeChoices.carriedTo(link, visit)}">Partition ${found.partition()} · offset ${Formats.number(found.offset())}</a>@endif
  <span class="muted">@template.records.time(millis = found.timestamp(), style = "both")</span>
  @if(found instanceof Found.Preview sized && sized.value() != null)<span class="muted push">${Amounts.bytes(sized.value().storedBytes())}</span>@endif
</div>
@if(found instanceof Found.Preview record)
  @if(record.outcome() != Outcome.COMMITTED)<p class="outcome">@template.records.outcome(outcome = record.outcome(), explained = true)</p>@endif
  <dl class="record">
    @if(record.key() != null || single)
      <dt>Key</dt>
      <dd class="${record.key() == null ? "muted" : "mono"}">${record.key() == null ? "None" : rendering.inline(record.key())}@if(record.key() != null) <span class="muted">${Rendering.asNumber(record.key())}</span>@endif@template.records.schema(bytes = record.key())</dd>
    @endif
    @if(record.headerCount() > 0)
      <dt>Headers</dt>
      <dd class="headers">
        @for(Found.Header header : record.headers())<code><bdi>${header.name()}</bdi>=<bdi>${HeaderText.of(header, rendering)}</bdi></code>@endfor
        @if(record.headerCount() > record.headers().size())<span class="muted">${Formats.number(record.headerCount() - record.headers().size())} not shown</span>@endif
      </dd>
    @endif
    <dt>Value</dt>
    <dd>
      @if(record.value() == null)
        <span class="badge">Tombstone</span>
      @elseif(record.value().size() == 0)
        <span class="muted">Empty</span>
        @template.records.schema(bytes = record.value())
      @else
        !{var json = rendering.jsonLines(record.value());}
        @if(json.isEmpty())
          <%-- A parser drops a line break that follows the opening tag of pre, but not of samp. --%>
          <pre class="${rendering.isHex(record.value()) ? "hex" : null}"><samp>${rendering.block(record.value())}</samp></pre>
        @else
          <div class="json mono" role="group" aria-label="Value as JSON">@template.records.json(lines = json)</div>
        @endif
        @template.records.schema(bytes = record.value())
        @if(!record.value().isWhole())
          <p class="muted">The first ${Amounts.bytes(record.value().head().length)}.
            @if(single)<code>${command}${record.value().isDecoded() && !record.value().schema().id().isEmpty() ? " --decode" : ""}</code> prints all of it.@else<a href="${TypeChoices.carriedTo(link, visit)}">Show more</a>@endif
          </p>
        @endif
      @endif
    </dd>
  </dl>
  <div class="row actions">
    @if(record.key() != null)<button type="button" data-copy="${TypeChoices.carriedTo(link + "/copy?part=key", visit)}">Copy key</button>@endif
    @if(record.value() != null)<button type="button" data-copy="${TypeChoices.carriedTo(link + "/copy?part=value", visit)}">Copy value</button>@endif
    <button type="button" data-copy="${TypeChoices.carriedTo(link + "/copy?part=record", visit)}" title="One line for flotilla produce --json">Copy record</button>
    @if(republish)<a class="button" href="${TypeChoices.carriedTo(link + "/republish", visit)}">Republish</a>@endif
    <span class="muted" role="status"></span>
  </div>
@elseif(found instanceof Found.Oversized batch)
  <p class="notice info">
    <strong>Too large to show or search.</strong>
    This batch of ${Formats.count(batch.nextOffset() - batch.offset(), "offset")} takes ${Amounts.bytes(batch.storedBytes())}${batch.storedBytes() > RecordBrowser.MAX_BATCH_BYTES ? "" : " compressed"},
    and the console unpacks at most ${Amounts.bytes(RecordBrowser.MAX_BATCH_BYTES)}. Read it with <code>${command}</code>.
  </p>
@endif
