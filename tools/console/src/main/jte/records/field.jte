<%-- Bytes to edit, with the choice of their notation. --%>
@import io.flotilla.console.records.Editable
@import io.flotilla.console.records.TypeChoices
@param String label
@param String name
@param Editable bytes
@param int rows
@if(bytes == null)
  <p><strong>${label}</strong> <span class="muted">Too large to edit here, and copied as it is.</span><input type="hidden" name="keep" value="${name}"></p>
@else
  !{var options = TypeChoices.optionsAfter("text", "Text", "escaped", "Escaped text", "hex", "Hex", "null", name.equals("value") ? "Null (tombstone)" : "Null");}
  !{boolean decoded = bytes.notation().equals(Editable.DECODED);}
  <div class="editable">
    <%-- A parser drops the line break that follows the opening tag, so one that starts the text needs another before it. --%>
    <label>${label} <textarea name="${name}" rows="${decoded ? (int) Math.min(20, Math.max(rows, bytes.text().lines().count())) : rows}" spellcheck="false">${"\n" + bytes.text()}</textarea></label>
    <label>Written as <select name="${name}As">
      @if(decoded)<option value="${Editable.DECODED}" selected>Decoded JSON</option>@endif
      @for(int i = 0; i < options.size(); i += 2)<option value="${options.get(i)}" selected="${options.get(i).equals(bytes.notation())}">${options.get(i + 1)}</option>@endfor
    </select></label>
  </div>
@endif
