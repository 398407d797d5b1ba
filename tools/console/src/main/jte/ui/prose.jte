<%-- A message of the client, which puts commands between backticks. --%>
@param String text
!{String[] pieces = text.split(Character.toString(0x60), -1);}
@for(int i = 0; i < pieces.length; i++)@if(i % 2 == 0)${pieces[i]}@else<code>${pieces[i]}</code>@endif@endfor
