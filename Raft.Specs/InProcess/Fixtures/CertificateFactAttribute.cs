using System.Security.Cryptography;

namespace Raft.Specs;

/// <summary>A spec that creates certificates.</summary>
public sealed class CertificateFactAttribute : FactAttribute
{
    public CertificateFactAttribute() => Skip = Problem;

    internal static string? Problem { get; } = TryToCreateKey();

    private static string? TryToCreateKey()
    {
        try
        {
            ECDsa.Create(ECCurve.NamedCurves.nistP256).Dispose();
            return null;
        }
        catch (Exception e) when (OperatingSystem.IsWindows() && e is CryptographicException or NotSupportedException)
        {
            return "This system cannot create the elliptic-curve key of a certificate. Wine 8 cannot.";
        }
    }
}

/// <inheritdoc cref="CertificateFactAttribute"/>
public sealed class CertificateTheoryAttribute : TheoryAttribute
{
    public CertificateTheoryAttribute() => Skip = CertificateFactAttribute.Problem;
}
