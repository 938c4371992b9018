using Raft.Actors.Store;

namespace Raft.Host.Security;

/// <summary>A right for the keys that begin with a prefix.</summary>
/// <param name="Right">What is allowed: to read, to write and read, or to administer the cluster.</param>
/// <param name="Prefix">What the keys begin with. Empty for all keys, and for <see cref="Right.Admin"/>.</param>
internal sealed record Grant(Right Right, string Prefix);

/// <summary>
/// The rights of one client. Every decision about rights is in this class. Its values never change, so a request costs
/// only a few comparisons.
/// </summary>
internal sealed class Access
{
    /// <summary>The <see cref="Version"/> of any users that require no login.</summary>
    internal const long OpenVersion = 1;

    private readonly KeySet _read, _write;
    private readonly string[] _readable;

    /// <param name="who">The name of the client, for the audit log.</param>
    /// <param name="grants">Its rights.</param>
    public Access(string who, IEnumerable<Grant> grants)
        : this(who, [.. grants], [])
    {
    }

    /// <param name="who">The name of the client, for the audit log.</param>
    /// <param name="grants">Its rights.</param>
    /// <param name="permissions">What its roles allow.</param>
    internal Access(string who, IReadOnlyList<Grant> grants, IReadOnlyList<KeyPermission> permissions)
    {
        Who = who;
        _read = new KeySet([
            .. grants.Select(grant => KeyRange.Prefix(grant.Prefix)),
            .. permissions.Where(one => one.Read).Select(one => one.Keys),
        ]);
        _write = new KeySet([
            .. grants.Where(grant => grant.Right >= Right.Write).Select(grant => KeyRange.Prefix(grant.Prefix)),
            .. permissions.Where(one => one.Write).Select(one => one.Keys),
        ]);
        _readable = [
            .. grants.Select(grant => grant.Prefix)
                .Concat(permissions.Where(one => one.Read).Select(one => KeySet.PrefixOf(one.Keys)))
                .Order(StringComparer.Ordinal),
        ];
        Everywhere = grants.Any(grant => grant.Right == Right.Admin) ? Right.Admin
            : !_read.IsAll ? Right.None
            : _write.IsAll ? Right.Write : Right.Read;
    }

    /// <summary>Everything is allowed: the node needs no tokens.</summary>
    public static Access Open { get; } = new("", [new Grant(Right.Admin, "")]) { Version = OpenVersion };

    /// <summary>Nothing is allowed.</summary>
    public static Access None { get; } = new("", []);

    /// <summary>The name of the client; empty without a token.</summary>
    public string Who { get; }

    /// <summary>Whether <see cref="Who"/> is a user of the store, and not a token of the settings.</summary>
    public bool IsUser { get; init; }

    /// <summary>Whether <see cref="Who"/> is a certificate of the settings.</summary>
    internal bool IsCertificate { get; init; }

    /// <summary>The version of the users from which it follows, or 0 if it follows from the settings.</summary>
    internal long Version { get; init; }

    /// <summary>Its right for all keys, and for the cluster.</summary>
    public Right Everywhere { get; }

    /// <summary>Whether it has this right for a key.</summary>
    public bool May(Right needed, string key) => Everywhere >= needed || May(needed, KeyRange.Of(key));

    /// <summary>Whether it has this right for every key of a range.</summary>
    public bool May(Right needed, KeyRange keys) => Everywhere >= needed || KeysFor(needed).Contains(keys);

    /// <summary>Whether it has this right for some keys.</summary>
    public bool MaySomewhere(Right needed) => Everywhere >= needed || !KeysFor(needed).IsEmpty;

    /// <summary>
    /// The prefixes that cover every key below <paramref name="prefix"/> that it may read: in ordinal order, and none
    /// within another. If a role allows a range that is no prefix, they also cover other keys.
    /// </summary>
    public IReadOnlyList<string> Readable(string prefix)
    {
        var within = new List<string>();
        foreach (var wanted in _readable)
        {
            if (prefix.StartsWith(wanted, StringComparison.Ordinal))
                return [prefix];
            if (wanted.StartsWith(prefix, StringComparison.Ordinal)
                && (within.Count == 0 || !wanted.StartsWith(within[^1], StringComparison.Ordinal)))
                within.Add(wanted);
        }
        return within;
    }

    /// <summary>Whether it allows all that other rights do.</summary>
    internal bool Covers(Access other) =>
        Everywhere >= other.Everywhere && _read.Contains(other._read) && _write.Contains(other._write);

    private KeySet KeysFor(Right needed) =>
        needed == Right.Read ? _read : needed == Right.Write ? _write : KeySet.Empty;
}
