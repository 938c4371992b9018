using System.Net;
using System.Text;
using System.Text.RegularExpressions;
using Raft.Actors.Client;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;
using Raft.Host.Output;

namespace Raft.Host.Course.Classic;

/// <summary>Answers the requests of the course's key-value store: get, set, delete and show.</summary>
/// <param name="store">The store.</param>
/// <param name="leads">Whether this node leads.</param>
/// <param name="lastLeader">The last leader that this node followed.</param>
internal sealed partial class ClassicService(CourseStore store, Func<bool> leads, Func<NodeId?> lastLeader)
{
    /// <summary>The most bytes of an answer: the course's client reads no more.</summary>
    public const int MaxAnswerBytes = 1024;

    private const int MostItems = 100;

    /// <summary>Answers a request.</summary>
    /// <param name="from">The client's address.</param>
    /// <param name="request">Such as <c>get ana</c>; the course's later clients write <c>client@get ana</c>.</param>
    /// <param name="cancel">Cancels the request.</param>
    /// <returns>
    /// The answer, or null if the sender is not a client of the course. A web page can make a browser send HTTP to this
    /// port, with commands in the body. The first line of HTTP, or the first bytes of TLS, show that.
    /// </returns>
    public async Task<string?> Answer(IPAddress from, string request, CancellationToken cancel)
    {
        if (request.Any(char.IsControl) || request.Contains(" HTTP/", StringComparison.Ordinal))
            return null;
        var words = Sender().Replace(request, "").Split(' ', 3);
        Func<Task<string>>? serve = words switch
        {
            ["get", var key] => () => Get(from, key, cancel),
            ["set", var key, var value] => () => Set(from, key, value, cancel),
            ["delete", var key] => () => Delete(from, key, cancel),
            ["show"] => () => Show(from, cancel),
            _ => null,
        };
        if (serve is null)
            return "Invalid command.";
        return leads() ? Fitting(await serve()) : NotLeader();
    }

    private async Task<string> Get(IPAddress from, string key, CancellationToken cancel) =>
        await store.Get(from, key, cancel) switch
        {
            KeyValueReply.Found found => Response("GET", Text(found.Item)),
            KeyValueReply.Missing => Response("GET", "Entry not found"),
            var other => Failure("GET", other),
        };

    private async Task<string> Set(IPAddress from, string key, string value, CancellationToken cancel) =>
        await store.Write(from, key, value, cancel) switch
        {
            KeyValueReply.Written => Response("SET", $"{key} set to {value}"),
            var other => Failure("SET", other),
        };

    private async Task<string> Delete(IPAddress from, string key, CancellationToken cancel) =>
        await store.Write(from, key, null, cancel) switch
        {
            KeyValueReply.Deleted { Existed: true } => Response("DELETE", $"{key} has been deleted"),
            KeyValueReply.Deleted => Response("DELETE", "Entry not found to delete"),
            var other => Failure("DELETE", other),
        };

    private async Task<string> Show(IPAddress from, CancellationToken cancel) =>
        await store.List(from, MostItems, cancel) switch
        {
            KeyValueReply.Listed listed => Response("SHOW", string.Join(
                '\n', listed.Items.Select(item => $"'{TerminalText.Plain(item.Key)}': '{Text(item)}'")
                    .Concat(listed.More ? ["and more: raft show prints all"] : Array.Empty<string>()))),
            var other => Failure("SHOW", other),
        };

    private string Failure(string request, KeyValueReply reply) => reply switch
    {
        KeyValueReply.NotCommitted or KeyValueReply.Unavailable when !leads() => NotLeader(),
        KeyValueReply.Unknown unknown => Response(request, $"Outcome unknown: {unknown.Reason}"),
        KeyValueReply.NotCommitted not => Response(request, $"Not done: {not.Reason}"),
        KeyValueReply.Unavailable none => Response(request, $"Not done: {none.Reason}"),
        KeyValueReply.Busy busy => Response(request, $"Not done: {busy.Reason}"),
        KeyValueReply.Full full => Response(request, $"Not done: {full.Reason}"),
        KeyValueReply.Refused refused => Response(request, $"Not done: {refused.Reason}"),
        KeyValueReply.OverQuota over => Response(request, $"Not done: the quota is {over.Bytes} bytes"),
        _ => throw new InvalidOperationException($"no such response: {reply.GetType().Name}"),
    };

    private string NotLeader() =>
        $"Sorry, I am not the leader. Last leader I heard from is: {lastLeader()?.Value ?? "None"}";

    private static string Response(string request, string text) => $">> {request} response:\n{text}";

    private static string Text(KeyValueItem item) => TerminalText.Plain(Encoding.UTF8.GetString(item.Value.Span));

    private static string Fitting(string answer) => Encoding.UTF8.GetByteCount(answer) is > MaxAnswerBytes and var size
        ? $"The response has {size} bytes, and this protocol carries {MaxAnswerBytes}: use raft get or raft show"
        : answer;

    [GeneratedRegex(@"^client\w*\|?@")]
    private static partial Regex Sender();
}
