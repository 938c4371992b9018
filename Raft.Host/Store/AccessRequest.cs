using System.Buffers;
using System.Text;
using Raft.Actors.Store;
using Raft.Host.Security;

namespace Raft.Host.Store;

/// <summary>
/// What a request touches: its key ranges, each with the right that it needs. The access check, the text of a denial
/// and the line of the audit log all come from this one description.
/// </summary>
internal sealed class AccessRequest
{
    /// <summary>The verbs of requests that wait for changes.</summary>
    public const string Watch = "watch", Observe = "observe";

    // The audit log has files of limited size, so one request must not displace the lines of many others.
    private const int MaxKeyBytes = 256, MaxTextLength = 2048;

    private readonly List<Need> _needs = new(1);
    private readonly Right _somewhere, _everywhere;
    private readonly bool _needsKeys;

    private AccessRequest(Right somewhere = Right.None, Right everywhere = Right.None, bool needsKeys = false) =>
        (_somewhere, _everywhere, _needsKeys) = (somewhere, everywhere, needsKeys);

    /// <summary>A valid token or certificate, also one without rights.</summary>
    public static AccessRequest Token { get; } = new();

    /// <summary>The same, unless the list of members is public: some clients ask for it before they log in.</summary>
    public static AccessRequest Members { get; } = new();

    /// <summary>Any right for some keys.</summary>
    public static AccessRequest AnyKeys { get; } = new(needsKeys: true);

    /// <summary>The right to read some keys.</summary>
    public static AccessRequest ReadSome { get; } = new(somewhere: Right.Read);

    /// <summary>The right to write some keys.</summary>
    public static AccessRequest WriteSome { get; } = new(somewhere: Right.Write);

    /// <summary>The right to read all keys.</summary>
    public static AccessRequest ReadAll { get; } = new(everywhere: Right.Read);

    /// <summary>The right to write all keys.</summary>
    public static AccessRequest WriteAll { get; } = new(everywhere: Right.Write);

    /// <summary>The right to administer the cluster.</summary>
    public static AccessRequest Admin { get; } = new(everywhere: Right.Admin);

    /// <summary>Whether the request only reads, and nothing that is for administrators.</summary>
    public bool IsRead =>
        _somewhere <= Right.Read && _everywhere <= Right.Read && !_needs.Exists(need => need.Right > Right.Read);

    /// <summary>Whether the request is for keys or leases, and not for the node or the cluster.</summary>
    public bool IsForStore => _needs.Count > 0 || _somewhere > Right.None || _needsKeys;

    /// <summary>Whether the request waits for changes, which only a node that advances can send.</summary>
    public bool IsWatch => _needs is [{ Verb: Watch or Observe }];

    /// <summary>
    /// Whether it names all keys that the request touches, so that no other right decides its result.
    /// </summary>
    public bool IsExact => _needs.Count > 0 && !_needs.Exists(need => need.IsFiltered);

    /// <summary>The keys that the request may write, without values; null if there are none.</summary>
    public string? Writes => TextOf(Right.Write);

    /// <summary>The keys that the request may read; null if there are none.</summary>
    public string? Reads => TextOf(Right.Read);

    /// <summary>A right for every key of a range.</summary>
    /// <param name="verb">What the request does with the keys, such as <c>put</c>.</param>
    /// <param name="right">The right.</param>
    /// <param name="keys">The keys.</param>
    public static AccessRequest Of(string verb, Right right, KeyRange keys) =>
        new AccessRequest().With(verb, right, keys);

    /// <summary>A list or a watch that shows its client only the keys that it may read.</summary>
    public static AccessRequest Filtered(string verb, KeyRange keys)
    {
        var demand = new AccessRequest(somewhere: Right.Read);
        demand._needs.Add(new Need(verb, Right.Read, keys, IsFiltered: true));
        return demand;
    }

    /// <summary>Both branches need rights, because a client could learn the state from the one that is taken.</summary>
    public static AccessRequest Of(Transaction transaction) => new AccessRequest().With(transaction);

    /// <summary>What a client lacks, as a sentence; null if it may send the request.</summary>
    public string? Denial(Access access)
    {
        if (access.Everywhere == Right.Admin)
            return null;
        if (access.Everywhere < _everywhere)
            return Denial(access, _everywhere, "here");
        if (!access.MaySomewhere(_somewhere))
            return Denial(access, _somewhere, "here");
        if (_needsKeys && !access.MaySomewhere(Right.Read) && !access.MaySomewhere(Right.Write))
            return Denial(access, Right.Read, "here");
        foreach (var need in _needs)
        {
            if (!need.IsFiltered && !access.May(need.Right, need.Keys))
                return Denial(access, need.Right, $"the key{(need.Keys.End is null ? "" : "s")} '{TextOf(need.Keys)}'");
        }

        return null;
    }

    private static string Denial(Access access, Right needed, string where)
    {
        var right = AccessTokens.NameOf(needed);
        return access.Everywhere > Right.None && !access.IsCertificate
            ? $"The token may {AccessTokens.NameOf(access.Everywhere)}; this request needs a token that may {right}."
            : $"{access.Who} may not {right} {where}.";
    }

    private AccessRequest With(string verb, Right right, KeyRange keys)
    {
        _needs.Add(new Need(verb, right, keys, IsFiltered: false));
        return this;
    }

    private AccessRequest With(Transaction transaction)
    {
        for (var i = 0; i < transaction.If.Count; i++)
            With("compare", Right.Read, transaction.If[i].Keys);
        for (var i = 0; i < transaction.Then.Count; i++)
            With(transaction.Then[i]);
        for (var i = 0; i < transaction.Else.Count; i++)
            With(transaction.Else[i]);
        return this;
    }

    private AccessRequest With(Operation operation) => operation switch
    {
        Operation.Read read => With("read", Right.Read, read.Range.Keys),
        Operation.Put put => WithWrite("put", KeyRange.Of(put.Key), put.WithPrevious),
        Operation.Delete delete => WithWrite("delete", delete.Keys, delete.WithPrevious),
        Operation.Nested nested => With(nested.Inner),
        _ => throw new InvalidOperationException($"unexpected operation: {operation.GetType().Name}"),
    };

    private AccessRequest WithWrite(string verb, KeyRange keys, bool withPrevious) =>
        (withPrevious ? With("read", Right.Read, keys) : this).With(verb, Right.Write, keys);

    private string? TextOf(Right right)
    {
        var (text, left) = (new StringBuilder(), 0);
        foreach (var need in _needs.Where(need => need.Right == right))
        {
            if (text.Length >= MaxTextLength)
                left++;
            else
                text.Append(text.Length == 0 ? "" : ", ").Append(need.Verb).Append(' ').Append(TextOf(need.Keys));
        }

        return text.Length == 0 ? null : left == 0 ? text.ToString() : $"{text}, and {left} more";
    }

    private static string TextOf(KeyRange keys) =>
        keys.End is { } end ? $"{TextOf(keys.Start.Span)}…{TextOf(end.Span)}" : TextOf(keys.Start.Span);

    // Bytes that are not UTF-8 are written as \xNN, so that different keys have different texts.
    private static string TextOf(ReadOnlySpan<byte> key)
    {
        var text = new StringBuilder();
        var rest = key;
        while (!rest.IsEmpty && key.Length - rest.Length < MaxKeyBytes)
        {
            var isText = Rune.DecodeFromUtf8(rest, out var letter, out var length) == OperationStatus.Done;
            text.Append(isText ? letter.ToString() : $"\\x{rest[0]:x2}");
            rest = rest[(isText ? length : 1)..];
        }

        return rest.IsEmpty ? text.ToString() : $"{text} ({key.Length} bytes)";
    }

    private readonly record struct Need(string Verb, Right Right, KeyRange Keys, bool IsFiltered);
}
