using System.Globalization;

namespace Raft.Actors.Protocol;

/// <summary>A certificate that a node uses.</summary>
/// <param name="Use">
/// Who sees it: <c>clients</c> or <c>peers</c>. Or whom it signs: <c>authority</c> the nodes, and
/// <c>client-authority</c> the clients.
/// </param>
/// <param name="End">When it expires.</param>
internal sealed record NodeCertificate(string Use, DateTimeOffset End)
{
    public const string ClientAuthority = "client-authority";

    /// <summary>How long before its end an operator hears of it.</summary>
    private static readonly TimeSpan Notice = TimeSpan.FromDays(30);

    /// <summary>When it becomes valid.</summary>
    public DateTimeOffset Start { get; init; }

    /// <summary>Why others would refuse it, as the end of a sentence; null if not.</summary>
    public string? Refusal { get; init; }

    /// <summary>Which changed file of the same use the node cannot use, and why; null if there is none.</summary>
    public string? UnusedFile { get; init; }

    /// <summary>Which revocation list in use is not whole, and what follows from that; or null.</summary>
    public string? CutList { get; init; }

    /// <summary>Its name if it is one of the CAs in a file; otherwise null.</summary>
    public string? Issuer { get; init; }

    /// <summary>Whether its file has another valid CA, so that perhaps nobody needs this one.</summary>
    public bool MayBeUnused { get; init; }

    /// <summary>How to replace it, or null for the usual advice.</summary>
    public string? Advice { get; init; }

    /// <summary>Its name in a sentence.</summary>
    public string Name => Use switch
    {
        "authority" => "the CA's certificate",
        ClientAuthority => $"the certificate of the clients' CA ({Issuer})",
        _ when Issuer is not null => $"the CA ({Issuer}) above the node's certificate for {Use}",
        _ => $"the node's certificate for {Use}",
    };

    /// <summary>Tools renew a short-lived certificate after two thirds of its life, and that is no problem.</summary>
    public bool EndsSoon(DateTimeOffset now) => End - now < Notice && End - now < (End - Start) / 4;

    /// <summary>What is wrong with it at a time, or null.</summary>
    public Symptom? SymptomAt(DateTimeOffset now, NodeId node)
    {
        if (RefusalAt(now) is { } refusal)
            return About(MayBeUnused ? ProblemCode.CertificateExpires : ProblemCode.CertificateRefused, refusal);
        if (CutList is not null)
            return new(ProblemCode.CertificateRefused, node, $"The file {CutList}.")
            {
                Advice = "Copy the file again. The node reads it within seconds.",
            };
        if (UnusedFile is not null)
            return new(ProblemCode.CertificateRefused, node, $"The node cannot use a changed file: {UnusedFile}.")
            {
                Advice = "Correct the file at once, and before any restart. Until then the node uses what it has read "
                    + "before. If that is a revocation list, some revoked certificates may get in.",
            };
        return EndsSoon(now) ? About(ProblemCode.CertificateExpires, $"expires on {Day(End)}") : null;

        Symptom About(ProblemCode code, string what) =>
            new(code, node, $"T{Name[1..]} {what.TrimEnd('.')}.") { Advice = Advice };
    }

    private string? RefusalAt(DateTimeOffset now)
    {
        if (now > End)
            return $"expired on {Day(End)}";
        return now < Start ? $"is not valid before {Day(Start)}" : Refusal;
    }

    private static string Day(DateTimeOffset time) =>
        time.ToUniversalTime().ToString("yyyy-MM-dd HH:mm 'UTC'", CultureInfo.InvariantCulture);
}
