<%-- A record's time in UTC, which records.js turns into local time. --%>
@import io.flotilla.console.web.Formats
@param long millis
@param String style
@if(millis < 0)No timestamp@else<time data-millis="${millis}" data-style="${style}" title="${Formats.time(millis)}">${Formats.time(millis)}</time>@endif
