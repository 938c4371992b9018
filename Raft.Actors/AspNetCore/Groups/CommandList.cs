using System.Globalization;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Http;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;

namespace Raft.AspNetCore;

/// <summary>The log of this process's node as text: the latest entries first, or the whole of one.</summary>
internal static class CommandList
{
    /// <summary>A part of the list. Its <c>from</c> is the index of its latest entry, or 0 for the log's end.</summary>
    public static async Task<ListPart> Part(GroupSite site, ListRequest asked, CancellationToken cancel)
    {
        var log = await site.Node.ReadLog(1, 1, asked.Timeout, cancel);
        var last = asked.From == 0 ? log.LastIndex : Math.Min(asked.From, log.LastIndex);
        var (first, items) = (Math.Max(log.FirstIndex, last - asked.Count + 1), new List<JsonObject>());
        // A page of the log ends early if its entries are large.
        for (var from = first; from <= last;)
        {
            var page = await site.Node.ReadLog(from, (int)(last - from + 1), asked.Timeout, cancel);
            items.AddRange(page.Entries.TakeWhile(entry => entry.Index <= last)
                .Select(entry => Show(site, entry, page, isWhole: false)));
            from = (page.Entries is [.., var end] ? end.Index : last) + 1;
        }

        items.Reverse();
        return first > log.FirstIndex ? new ListPart(items, first - 1)
            : new ListPart(items, null, Note: first > 1 ? "A snapshot has replaced the earlier entries." : null);
    }

    public static async Task SendOne(GroupSite site, HttpContext context)
    {
        if (await GroupSite.Reader.Timeout(context) is not { } timeout)
            return;
        var name = (string)context.Request.RouteValues["index"]!;
        try
        {
            await (long.TryParse(name, NumberStyles.None, CultureInfo.InvariantCulture, out var index)
                && await site.Node.ReadLog(index, 1, timeout, context.RequestAborted) is { Entries: [var entry] } page
                && entry.Index == index
                    ? ContentsApi.Send(context, Show(site, entry, page, isWhole: true))
                    : Problems.NotFound(
                        context, $"The log of {site.Self} has no entry {name}. A snapshot may have replaced it."));
        }
        catch (TimeoutException late)
        {
            await Problems.NoAnswer(context, late.Message);
        }
    }

    private static JsonObject Show(GroupSite site, LogEntry entry, LogPage page, bool isWhole) => new()
    {
        ["index"] = entry.Index,
        ["term"] = entry.Term,
        ["committed"] = entry.Index <= page.CommitIndex,
        ["text"] = NodeFeed.Describe(entry, command => GroupSite.TextOf(site.Group, command, isWhole)),
    };
}
