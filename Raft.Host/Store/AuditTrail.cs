using System.Net;
using Raft.Actors.Client;
using Raft.Host.Audit;
using Raft.Host.Security;

namespace Raft.Host.Store;

/// <summary>The outcomes in the audit log.</summary>
internal static class AuditOutcome
{
    public const string Done = "done", Denied = "denied", Refused = "refused", NotCommitted = "notCommitted",
        NotApplied = "notApplied", Failed = "failed", Unknown = "unknown";

    /// <summary>The outcome of a request that the service refused.</summary>
    public static string Of(RefusalException refusal) => refusal.Kind switch
    {
        Refusal.NoToken or Refusal.InvalidToken or Refusal.Forbidden => Denied,
        Refusal.ByStore => Of(refusal.Reply!),
        Refusal.Stopped => Failed,
        _ => NotCommitted,
    };

    /// <summary>The outcome of a reply of the store that is no result.</summary>
    public static string Of(KeyValueReply reply) => reply switch
    {
        KeyValueReply.Unknown => Unknown,
        KeyValueReply.NoSession => NotApplied,
        KeyValueReply.Refused or KeyValueReply.Rejected or KeyValueReply.Mismatch => Refused,
        _ => NotCommitted,
    };
}

/// <summary>What the next line of the audit log says about a request.</summary>
/// <param name="method">The method of HTTP, or the name of another protocol.</param>
/// <param name="path">The path, with the key and never with a value.</param>
internal sealed class AuditNote(string method, string path)
{
    public string Method => method;

    public string Path => path;

    /// <summary>What the request touches; null while nothing was checked.</summary>
    public AccessRequest? AccessRequest { get; set; }

    /// <summary>What it changes besides keys, in words: users, quotas, leases.</summary>
    public string? Change { get; set; }

    /// <summary>The outcome, if it is not the one of the status of HTTP.</summary>
    public string? Outcome { get; set; }

    /// <summary>Whether the request is a stream that has a line already.</summary>
    public bool HasLine { get; set; }
}

/// <summary>Writes the lines of the audit log for all protocols.</summary>
/// <param name="log">The audit log.</param>
internal sealed class AuditTrail(AuditLog log) : IDisposable
{
    // Otherwise clients without a valid token could fill the files, and the other lines would be deleted.
    private const int MostUnauthenticated = 10;
    private const int MaxTextLength = 4096;
    private const int Ok = 200;

    private readonly RequestRate _unauthenticated = new(MostUnauthenticated);

    public void Dispose() => _unauthenticated.Dispose();

    /// <summary>Records a step of a stream: its start, or a new watch.</summary>
    public Task Step(Caller caller, string outcome)
    {
        caller.Note!.HasLine = true;
        return Add(caller, Ok, outcome);
    }

    /// <summary>
    /// Records the end of a request. One that needed no right has no line. A stream has one more only if its client has
    /// lost a right.
    /// </summary>
    /// <param name="caller">The request.</param>
    /// <param name="status">The status of HTTP; null if there was no response.</param>
    public Task End(Caller caller, int? status)
    {
        var note = caller.Note!;
        var outcome = note.Outcome ?? status switch
        {
            null => AuditOutcome.Unknown,
            < 400 => AuditOutcome.Done,
            401 or 403 => AuditOutcome.Denied,
            < 500 => AuditOutcome.Refused,
            _ => AuditOutcome.Failed,
        };
        var isDue = note.HasLine ? outcome == AuditOutcome.Denied : (note.AccessRequest, note.Change) != (null, null);
        return isDue ? Add(caller, status, outcome) : Task.CompletedTask;
    }

    private async Task Add(Caller caller, int? status, string outcome)
    {
        var (note, from) = (caller.Note!, caller.From ?? IPAddress.None);
        var isServedRead = outcome == AuditOutcome.Done && note is { Change: null, AccessRequest.IsRead: true };
        if ((isServedRead && !log.Reads) || (caller.Access is null && !_unauthenticated.Allows(from)))
            return;
        await log.Add(new AuditLine(
            DateTime.UtcNow,
            caller.Access?.Who is { Length: > 0 } who ? who : null,
            from.IsIPv4MappedToIPv6 ? from.MapToIPv4().ToString() : from.ToString(),
            note.Method,
            Short(note.Path),
            Short(note.Change ?? note.AccessRequest?.Writes),
            status,
            outcome,
            Read: note.AccessRequest?.Reads));
    }

    private static string? Short(string? text) => text?.Length > MaxTextLength ? text[..MaxTextLength] + "…" : text;
}
