<%-- How to encode a key or value. A copy may go to any topic, so its form always asks. --%>
@import io.flotilla.console.records.EncodingChoices
@import java.util.List
@param String label
@param String name
@param List<EncodingChoices.Choice> choices
@param boolean copy = false
@if(copy || !choices.isEmpty())
  <div class="editable encoding">
    <label>${label} encoding <select name="${name}Encoding" data-encodes="${name}">
      @if(copy)<option value="">With its own schema, or by the topic's subject if it has one</option>@endif
      @for(var choice : choices)
        @if(!copy || !choice.message().isEmpty())<option value="${choice.message()}" data-template="${copy ? null : choice.template()}">${choice.label()}</option>@endif
      @endfor
      <option value="${EncodingChoices.RAW}">Not encoded: write it as it is</option>
    </select></label>
    @if(!copy)<button type="button" id="${name}-template" aria-label="Insert a template of the ${name}" hidden>Insert template</button>@endif
  </div>
@endif
