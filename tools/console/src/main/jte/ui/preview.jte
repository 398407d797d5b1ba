<%-- What an action deletes or skips, and in which cluster. It goes before ui/confirm. --%>
@import io.flotilla.client.preview.ClusterName
@import io.flotilla.client.preview.Preview
@import io.flotilla.console.web.Visit
@param Visit visit
@param Preview preview
<div class="stack" data-preview>
  @for(String alarm : preview.alarms())<p class="notice bad" role="alert"><strong>${alarm}</strong></p>@endfor
  <p>In cluster <strong>${ClusterName.of(visit.client()).toString()}</strong>:</p>
  <ul>
    @if(preview.isHarmless())<li>No record is deleted or skipped.</li>@endif
    @for(String line : preview.details())<li>${line}</li>@endfor
  </ul>
</div>
