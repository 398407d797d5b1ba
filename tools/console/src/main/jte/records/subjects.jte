<%-- The choice of subjects for keys and values that name no schema. --%>
@import io.flotilla.console.schemas.ChosenSubjects
@import io.flotilla.console.web.Visit
@import java.util.List
@param Visit visit
@param ChosenSubjects subjects
@param boolean offers
<details class="more" id="subjects" open="${!(visit.text("keySubject") + visit.text("valueSubject")).isBlank()}">
  <summary>Decode without a schema id</summary>
  <div class="toolbar">
    @for(String part : List.of("value", "key"))
      !{String label = part.equals("key") ? "Key" : "Value"; var messages = subjects.messages(part.equals("key"));}
      <label class="field">${label} subject <input name="${part}Subject" value="${visit.text(part + "Subject")}" list="known-subjects" placeholder="None" autocomplete="off" autocapitalize="off" spellcheck="false"></label>
      @if(messages.size() > 1)
        <label>${label} message <select name="${part}Message" data-submit>
          @for(String message : messages)<option value="${message.equals(messages.get(0)) ? "" : message}" selected="${message.equals(visit.text(part + "Message"))}">${message}</option>@endfor
        </select></label>
      @endif
    @endfor
    <button>Decode</button>
  </div>
  <datalist id="known-subjects">@for(String subject : offers ? subjects.offered() : List.<String>of())<option value="${subject}"></option>@endfor</datalist>
</details>
