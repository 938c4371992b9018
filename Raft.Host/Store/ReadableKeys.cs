using Raft.Actors.Client;
using Raft.Actors.Machines;
using Raft.Host.Security;

namespace Raft.Host.Http;

/// <summary>Lists the keys that a client may read, and no others.</summary>
internal static class ReadableKeys
{
    /// <summary>
    /// A page of the items below a prefix. If a client may read only parts of it, the page ends at the end of a part:
    /// <c>More</c> then means that there may be others.
    /// </summary>
    public static async Task<KeyValueReply> List(
        Func<KeyValueQuery.List, Task<KeyValueReply>> read, Access access, KeyValueQuery.List page)
    {
        var parts = access.Readable(page.Prefix);
        KeyValueReply reply = new KeyValueReply.Listed([], false);
        for (var at = 0; at < parts.Count; at++)
        {
            var part = parts[at];
            if (string.CompareOrdinal(page.After, part) > 0
                && !page.After.StartsWith(part, StringComparison.Ordinal))
                continue;                           // earlier pages had all of it
            reply = await ListPart(read, access, page with { Prefix = part });
            if (reply is not KeyValueReply.Listed listed)
                return reply;
            if (listed.Items.Count > 0)
                return listed with { More = listed.More || at + 1 < parts.Count };
        }
        return reply;
    }

    /// <summary>The first page of a part that has readable items. A role may allow only some of its keys.</summary>
    private static async Task<KeyValueReply> ListPart(
        Func<KeyValueQuery.List, Task<KeyValueReply>> read, Access access, KeyValueQuery.List page)
    {
        while (true)
        {
            var reply = await read(page);
            if (reply is not KeyValueReply.Listed listed || access.Everywhere >= Right.Read)
                return reply;
            var items = listed.Items.Where(item => access.May(Right.Read, item.Key)).ToList();
            if (items.Count > 0 || !listed.More || listed.Items.Count == 0)
                return listed with { Items = items };
            page = page with { After = listed.Items[^1].Key };
        }
    }
}
