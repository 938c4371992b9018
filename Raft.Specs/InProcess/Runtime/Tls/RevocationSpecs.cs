using System.Formats.Asn1;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Raft.Actors.Tls;
using Raft.Specs.InProcess.Host.Security;

namespace Raft.Specs.InProcess.Runtime.Tls;

/// <summary>No spelling of a name, and no cut in a file, lets a revoked client in.</summary>
public sealed class RevocationSpecs : IDisposable
{
    private readonly TempFolder _folder = TempFolder.InMemory();

    public void Dispose() => _folder.Dispose();

    [CertificateTheory]
    [InlineData("shop ca", UniversalTagNumber.UTF8String, true)]
    [InlineData("shop ca", UniversalTagNumber.PrintableString, true)]
    [InlineData("Shop  CA", UniversalTagNumber.BMPString, true)]
    [InlineData("shop cb", UniversalTagNumber.UTF8String, false)]
    public void Issuers_are_compared_by_their_decoded_names(string issuer, UniversalTagNumber type, bool isRevoked)
    {
        using var authority = new Authority(_folder, "shop ca");
        using var client = X509CertificateLoader.LoadCertificateFromFile(authority.Sign("client").Certificate);
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var name = new X500DistinguishedNameBuilder();
        name.Add("2.5.4.3", issuer, type);
        var list = new CertificateRevocationListBuilder();
        list.AddEntry(client);
        var der = list.Build(
            name.Build(), X509SignatureGenerator.CreateForECDsa(key), 1, DateTimeOffset.UtcNow.AddDays(1),
            HashAlgorithmName.SHA256, X509AuthorityKeyIdentifierExtension.CreateFromSubjectKeyIdentifier([1]));

        Assert.Equal(isRevoked, Read(PemEncoding.WriteString("X509 CRL", der)).Has(client));
    }

    [CertificateFact]
    public void Wherever_a_list_is_cut_its_clients_and_those_of_later_lists_are_in_doubt()
    {
        var (first, second, third) = (Issued("first"), Issued("second"), Issued("third"));

        for (var kept = 1; kept < second.List.Length; kept++)
        {
            var list = Read($"{first.List}\n{second.List[..kept]}");
            Assert.True(list.CouldHave([second.Client]) && list.CouldHave([third.Client]), $"cut after {kept}");
            Assert.Throws<InvalidDataException>(() => Read(second.List[..kept]));
        }

        // The first CA is in doubt only if the cut list may be another one of its own.
        Assert.False(Read($"{first.List}\n{second.List[..^50]}").CouldHave([first.Client]));
        Assert.True(Read($"{first.List}\n{second.List[..30]}").CouldHave([first.Client]));
        Assert.True(Read($"{first.List}\n{first.List[..^50]}").CouldHave([first.Client]));
        Assert.False(Read($"{first.List}\n# the next\n{second.List}\n").CouldHave([third.Client]));
    }

    [CertificateFact]
    public void A_list_that_has_lost_a_random_part_is_refused_or_keeps_its_client_out()
    {
        var (first, second) = (Issued("first"), Issued("second"));
        var random = new Random(1);
        var header = second.List.IndexOf('\n', StringComparison.Ordinal);

        for (var round = 0; round < 300; round++)
        {
            var from = random.Next(header, second.List.Length);
            var damaged = second.List.Remove(from, random.Next(1, second.List.Length - from + 1));
            RevocationList? list = null;
            var refusal = Record.Exception(() => list = Read($"{damaged}\n{first.List}"));
            Assert.True(
                refusal is InvalidDataException || list!.Has(second.Client) || list.CouldHave([second.Client]),
                damaged);
        }
    }

    /// <summary>A client of a new CA, and the list that revokes it.</summary>
    private (X509Certificate2 Client, string List) Issued(string name)
    {
        using var authority = new Authority(_folder, name);
        var client = authority.Sign("client").Certificate;
        return (X509CertificateLoader.LoadCertificateFromFile(client), File.ReadAllText(authority.Revoke(client)));
    }

    private RevocationList Read(string text)
    {
        var file = Path.Combine(_folder, "lists.pem");
        File.WriteAllText(file, text);
        return RevocationList.Read(file, problem => new InvalidDataException(problem));
    }
}
