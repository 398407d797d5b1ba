<%-- Whether a group keeps up, why not, and what to run next. --%>
@import io.flotilla.client.explain.group.GroupExplanation
@import io.flotilla.console.groups.Verdict
@param Verdict verdict
!{GroupExplanation explanation = verdict.explanation();}
<section class="notice explanation ${verdict.tone()}" aria-label="Verdict">
  <h2>${explanation.verdict()}</h2>
  @for(GroupExplanation.Cause cause : explanation.causes())
    <p>${cause.text()}</p>
    @if(!cause.steps().isEmpty())
      <dl>@for(GroupExplanation.Step step : cause.steps())<dt>${step.purpose()}</dt><dd><code>${step.command()}</code></dd>@endfor</dl>
    @endif
  @endfor
  @for(String note : explanation.notes())<p class="muted">@template.ui.prose(text = note)</p>@endfor
</section>
