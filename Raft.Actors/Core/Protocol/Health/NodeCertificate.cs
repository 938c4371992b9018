using System.Globalization;

namespace Raft.Actors.Protocol;

/// <summary>A certificate that a node uses.</summary>
/// <param name="Use">Who sees it: <c>clients</c> or <c>peers</c>; or <c>authority</c>, which signs them.</param>
/// <param name="End">When it expires.</param>
internal sealed record NodeCertificate(string Use, DateTimeOffset End)
{
    /// <summary>How long before its end an operator hears of it.</summary>
    public static readonly TimeSpan Notice = TimeSpan.FromDays(30);

    /// <summary>When it becomes valid.</summary>
    public DateTimeOffset Start { get; init; }

    /// <summary>Why others would refuse it, as the end of a sentence; null if not.</summary>
    public string? Refusal { get; init; }

    /// <summary>Which changed file of the same use the node cannot use, and why; null if there is none.</summary>
    public string? UnusedFile { get; init; }

    /// <summary>How to replace it, or null for the usual advice.</summary>
    public string? Advice { get; init; }

    /// <summary>Its name in a sentence.</summary>
    public string Name => Use == "authority" ? "the CA's certificate" : $"the node's certificate for {Use}";

    /// <summary>What is wrong with it at a time, or null.</summary>
    public Symptom? SymptomAt(DateTimeOffset now, NodeId node)
    {
        // Tools renew a short-lived certificate after two thirds of its life, and that is no problem.
        var notice = (End - Start) / 4 < Notice ? (End - Start) / 4 : Notice;
        var (code, what) = now > End ? (ProblemCode.CertificateRefused, $"expired on {Day(End)}")
            : now < Start ? (ProblemCode.CertificateRefused, $"is not valid before {Day(Start)}")
            : Refusal is not null ? (ProblemCode.CertificateRefused, Refusal)
            : (ProblemCode.CertificateExpires, End - now < notice ? $"expires on {Day(End)}" : null);
        if (code != ProblemCode.CertificateRefused && UnusedFile is not null)
            return new(ProblemCode.CertificateRefused, node, $"The node cannot use a changed file: {UnusedFile}.")
            {
                Advice = "Correct the file at once, and before any restart. Until then the node uses what it has read "
                    + "before. If that is a revocation list, some revoked certificates may get in.",
            };
        return what is null ? null : new Symptom(code, node, $"T{Name[1..]} {what.TrimEnd('.')}.") { Advice = Advice };
    }

    private static string Day(DateTimeOffset time) =>
        time.ToUniversalTime().ToString("yyyy-MM-dd HH:mm 'UTC'", CultureInfo.InvariantCulture);
}
