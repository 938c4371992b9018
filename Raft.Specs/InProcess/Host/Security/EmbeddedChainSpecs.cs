using System.Security.Cryptography.X509Certificates;
using Akka.Actor;
using Raft.Actors.Remoting;

namespace Raft.Specs.InProcess.Host.Security;

/// <summary>The certificates whose expiry an embedded node reports.</summary>
public sealed class EmbeddedChainSpecs
{
    [CertificateFact]
    public void The_CA_in_the_file_counts_and_a_certificate_outside_the_chain_does_not()
    {
        using var folder = TempFolder.Create();
        using var root = new Authority(folder);
        using var between = new Authority(folder, "between", root);
        var (own, key) = between.Sign("node");
        X509Certificate2Collection all = [X509Certificate2.CreateFromPemFile(own, key)];
        foreach (var file in (string[])[between.File, root.File, root.Sign("unrelated").Certificate])
            all.ImportFromPemFile(file);
        File.WriteAllBytes($"{folder}/node.pfx", all.Export(X509ContentType.Pkcs12, "")!);
        using var system = ActorSystem.Create("shop", $$"""
            akka.remote.dot-netty.tcp.enable-ssl = on
            akka.remote.dot-netty.tcp.ssl.certificate { password = "", path = "{{folder}}/node.pfx" }
            """);

        Assert.Equal(
            [("peers", all[0].NotAfter), ("authority", all[1].NotAfter)],
            AkkaTls.CertificatesOf(system).Select(one => (one.Use, one.End.LocalDateTime)));
    }
}
