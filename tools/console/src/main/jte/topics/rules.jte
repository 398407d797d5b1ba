@import io.flotilla.client.admin.TopicRuleUse
@import io.flotilla.console.web.*
@import java.util.List
@param Visit visit
@param List<TopicRuleUse> model
@template.layout(visit = visit, title = "Topic rules", section = "Topics", content = @`
  <div class="heading">
    <h1>Topic rules</h1>
    <span class="muted">The first match decides. Sizes include all replicas, and compacted topics count only on disk.</span>
  </div>
  <section class="card" id="rules" data-live="10000">
    @if(model.isEmpty())
      @template.ui.empty(title = "No topic rules", content = @`Limit names, settings and totals with <code>topic-rules</code> in a file for <code>flotilla apply</code>.`)
    @else
      <div class="table"><table class="cards">
        <thead><tr><th>Rule</th><th class="num">Topics</th><th>Partitions</th><th>Size that settings allow</th><th>Size on disk</th></tr></thead>
        <tbody>
        @for(TopicRuleUse use : model)
          <tr>
            <td class="mono wrap">${use.rule().match()}</td>
            <td data-label="Topics" class="num">${Formats.number(use.rule().topics())}</td>
            <td data-label="Partitions" class="whole">@template.topics.total(used = use.rule().partitions(), limit = use.rule().maxPartitions(), format = Formats::number)</td>
            @if(use.rule().maxBytes() < 0)
              <td data-label="Allowed">–</td>
              <td data-label="On disk">–</td>
            @else
              <td data-label="Allowed" class="whole">
                @template.topics.total(used = use.rule().bytes(), limit = use.rule().maxBytes(), format = Formats::bytes)
                @if(use.rule().unlimited() > 0)<small>and ${Formats.count(use.rule().unlimited(), "topic")} without a limit</small>@endif
              </td>
              <td data-label="On disk" class="whole">@template.topics.total(used = use.storedBytes(), limit = use.rule().maxBytes(), format = Formats::bytes)</td>
            @endif
          </tr>
        @endfor
        </tbody>
      </table></div>
    @endif
  </section>
`)
