<%-- A choice that shows the request's value. The options are values and labels in turn. --%>
@import io.flotilla.console.web.Visit
@import java.util.List
@param Visit visit
@param String name
@param List<String> options
@param boolean submit = false
<select name="${name}" data-submit="${submit}">
  @for(int i = 0; i < options.size(); i += 2)
    <option value="${options.get(i)}" selected="${options.get(i).equals(visit.text(name))}">${options.get(i + 1)}</option>
  @endfor
</select>
