<%-- The size of one copy, and where a tiered topic keeps it. Records that are in both places count once in the total. --%>
@import io.flotilla.console.web.Formats
@param Long total
@param Long local
@param Long tiered
${Formats.bytes(total)}@if(tiered != null)<small>${Formats.bytes(local)} local</small><small>${Formats.bytes(tiered)} tiered</small>@endif
