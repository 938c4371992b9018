using System.Formats.Asn1;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Raft.Actors.Configuration;

namespace Raft.Actors.Tls;

/// <summary>
/// The certificates that their authority has revoked (RFC 5280 §5), from a file of the node. .NET searches such lists
/// only on the network or in the system's store. The file is trusted like the authority's: its signature is not
/// checked, and a list is valid also after the date of its next update.
/// </summary>
internal sealed class RevocationList
{
    private const string Label = "X509 CRL";
    private const string Begin = $"-----BEGIN {Label}-----";

    // The serial numbers in the whole lists of each issuer.
    private readonly Dictionary<string, HashSet<string>> _revoked = new(StringComparer.Ordinal);

    // The issuers of the damaged lists; null for a list that has lost that name.
    private readonly HashSet<string?> _cut = new(StringComparer.Ordinal);

    /// <summary>Nothing is revoked.</summary>
    public static RevocationList Empty { get; } = new();

    /// <summary>Whether no list of the file is cut off or damaged.</summary>
    internal bool IsWhole => _cut.Count == 0;

    /// <summary>Reads all lists of a file in PEM, as <c>openssl ca -gencrl</c> writes them.</summary>
    /// <param name="path">The file. It needs at least one whole list.</param>
    /// <param name="wrong">Creates the exception for a problem.</param>
    public static RevocationList Read(string path, Func<string, Exception> wrong)
    {
        var list = new RevocationList();
        var all = TextFile.Read(path, wrong);
        for (var text = all.AsSpan(); PemEncoding.TryFind(text, out var fields); text = text[fields.Location.End..])
        {
            if (!text[fields.Label].SequenceEqual(Label))
                continue;
            try
            {
                list.Add(Convert.FromBase64String(text[fields.Base64Data].ToString()));
            }
            catch (Exception broken) when (broken is AsnContentException or CryptographicException)
            {
                throw wrong("holds a revocation list that cannot be read");
            }
        }

        list._cut.UnionWith(PemFiles.DamagedParts(all).Select(IssuerOfCut));
        return list._revoked.Count > 0 ? list : throw wrong("holds no revocation list in PEM");
    }

    /// <summary>Whether its authority has revoked a certificate.</summary>
    public bool Has(X509Certificate2 certificate) =>
        _revoked.Count > 0 && _revoked.TryGetValue(Decoded(certificate.IssuerName), out var serials)
        && serials.Contains(Serial(certificate.SerialNumberBytes.Span));

    /// <summary>
    /// Whether the missing part of the file could revoke a certificate. That part may also have had further lists, so
    /// the certificate's own issuer needs a whole one.
    /// </summary>
    /// <param name="chain">The certificate, and then the CAs above it.</param>
    internal bool CouldHave(IEnumerable<X509Certificate2> chain)
    {
        if (IsWhole)
            return false;
        var issuers = chain.Select(one => Decoded(one.IssuerName)).ToList();
        return _cut.Contains(null) || _cut.Overlaps(issuers) || !_revoked.ContainsKey(issuers[0]);
    }

    private void Add(byte[] der)
    {
        var list = new AsnReader(der, AsnEncodingRules.DER).ReadSequence().ReadSequence();
        var issuer = ReadIssuer(list);
        _revoked.TryAdd(issuer, new(StringComparer.Ordinal));
        while (list.HasData && IsTime(list.PeekTag()))
            list.ReadEncodedValue();                                // this update, and the next
        if (!list.HasData || !list.PeekTag().HasSameClassAndValue(Asn1Tag.Sequence))
            return;
        for (var entries = list.ReadSequence(); entries.HasData;)
            _revoked[issuer].Add(Serial(entries.ReadSequence().ReadIntegerBytes().Span));
    }

    /// <summary>The issuer is near the start of a list, so one that has lost only its end may still tell it.</summary>
    private static string? IssuerOfCut(string damaged)
    {
        if (!damaged.StartsWith(Begin, StringComparison.Ordinal))
            return null;
        var rest = damaged[Begin.Length..];
        // With a whole last line the damage is inside, and may have changed the name or joined two lists.
        if (rest.Contains($"{Label}-----", StringComparison.Ordinal))
            return null;
        var digits = string.Concat(rest.TakeWhile(one => one != '-').Where(one => !char.IsWhiteSpace(one)));
        try
        {
            var der = Convert.FromBase64String(digits[..(digits.Length / 4 * 4)]);
            return ReadIssuer(new AsnReader(Inside(Inside(der)), AsnEncodingRules.DER));
        }
        catch (Exception unknown) when (unknown is FormatException or AsnContentException or CryptographicException)
        {
            return null;
        }
    }

    /// <summary>What follows the tag and the length of a value, however much of it is missing.</summary>
    private static ReadOnlyMemory<byte> Inside(ReadOnlyMemory<byte> value)
    {
        Asn1Tag.Decode(value.Span, out var tagBytes);
        AsnDecoder.DecodeLength(value.Span[tagBytes..], AsnEncodingRules.DER, out var lengthBytes);
        return value[(tagBytes + lengthBytes)..];
    }

    private static string ReadIssuer(AsnReader list)
    {
        if (list.PeekTag().HasSameClassAndValue(Asn1Tag.Integer))
            list.ReadInteger();                                     // the version
        list.ReadEncodedValue();                                    // the algorithm of the signature
        return Decoded(new X500DistinguishedName(list.ReadEncodedValue().Span));
    }

    private static bool IsTime(Asn1Tag tag) =>
        tag.HasSameClassAndValue(Asn1Tag.UtcTime) || tag.HasSameClassAndValue(Asn1Tag.GeneralizedTime);

    /// <summary>A name is the same in any string type and letter case, and with more spaces (RFC 5280 §7.1).</summary>
    private static string Decoded(X500DistinguishedName name) =>
        string.Join(' ', name.Name.ToUpperInvariant().Split(' ', StringSplitOptions.RemoveEmptyEntries));

    private static string Serial(ReadOnlySpan<byte> number) => Convert.ToHexString(number.TrimStart((byte)0));
}
