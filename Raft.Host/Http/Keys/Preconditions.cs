using System.Globalization;
using Microsoft.AspNetCore.Http;
using Microsoft.Net.Http.Headers;

namespace Raft.Host.Http;

/// <summary>
/// The conditions of a request, as in HTTP (RFC 9110 §13). The entity tag of a key is the position of its last write.
/// </summary>
/// <param name="Match">The tags of <c>If-Match</c>: one of them must be the present one. Null if it is absent.</param>
/// <param name="NoneMatch">The tags of <c>If-None-Match</c>: none of them may be the present one.</param>
internal sealed record Preconditions(IList<EntityTagHeaderValue>? Match, IList<EntityTagHeaderValue>? NoneMatch)
{
    /// <summary>The entity tag of a write.</summary>
    public static string Tag(long index) => string.Create(CultureInfo.InvariantCulture, $"\"{index}\"");

    /// <summary>Whether a request has a condition.</summary>
    public static bool Has(IHeaderDictionary headers) => headers.IfMatch.Count + headers.IfNoneMatch.Count > 0;

    /// <summary>Reads both headers. Returns null if one of them has anything but <c>*</c> or quoted tags.</summary>
    public static Preconditions? Read(IHeaderDictionary headers)
    {
        IList<EntityTagHeaderValue>? match = null, noneMatch = null;
        return (headers.IfMatch.Count == 0 || EntityTagHeaderValue.TryParseStrictList(headers.IfMatch, out match))
            && (headers.IfNoneMatch.Count == 0
                || EntityTagHeaderValue.TryParseStrictList(headers.IfNoneMatch, out noneMatch))
            ? new Preconditions(match, noneMatch)
            : null;
    }

    /// <summary>
    /// The position that the last write must have, 0 for a key that must not exist; null if there is a choice.
    /// </summary>
    public long? OnlyIndex => (Match, NoneMatch) switch
    {
        ([{ IsWeak: false } tag], null) when IndexOf(tag) is { } index => index,
        (null, [var any]) when any.Equals(EntityTagHeaderValue.Any) => 0,
        _ => null,
    };

    /// <summary>Whether <c>If-Match</c> allows the request.</summary>
    /// <param name="index">The position of the key's last write; 0 if there is no such key.</param>
    public bool IsMatch(long index) => Match is null || Match.Any(tag => !tag.IsWeak && Names(tag, index));

    /// <summary>Whether <c>If-None-Match</c> allows the request.</summary>
    /// <param name="index">The position of the key's last write; 0 if there is no such key.</param>
    public bool IsNoneMatch(long index) => NoneMatch is null || !NoneMatch.Any(tag => Names(tag, index));

    private static bool Names(EntityTagHeaderValue tag, long index) =>
        index > 0 && (tag.Equals(EntityTagHeaderValue.Any) || tag.Tag.Equals(Tag(index), StringComparison.Ordinal));

    private static long? IndexOf(EntityTagHeaderValue tag) =>
        long.TryParse(tag.Tag.AsSpan().Trim('"'), NumberStyles.None, CultureInfo.InvariantCulture, out var index)
        && index > 0 && tag.Tag.Equals(Tag(index), StringComparison.Ordinal)
            ? index
            : null;
}
