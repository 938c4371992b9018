using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Xml.Linq;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.DataProtection.KeyManagement;
using Microsoft.AspNetCore.DataProtection.Repositories;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Raft.Actors;
using Raft.Actors.Hosting;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;
using Raft.AspNetCore;
using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.InProcess.AspNetCore.DataProtection;

/// <summary>The keys of ASP.NET Core's Data Protection in a group, in real hosts.</summary>
public sealed class DataProtectionSpecs
{
    private static readonly X509Certificate2 Usual = Certificate();

    [Fact]
    public async Task A_host_without_a_certificate_does_not_start()
    {
        using var folder = TempFolder.InMemory();
        var builder = Microsoft.Extensions.Hosting.Host.CreateEmptyApplicationBuilder(null);
        builder.Configuration.AddCommandLine(
            ["raft:node=a", $"raft:members:a=127.0.0.1:{FreePort.Next()}", $"raft:dataFolder={folder}"]);
        builder.Services.AddDataProtection().PersistKeysToRaft(builder.Configuration.GetSection("raft"));
        using var host = builder.Build();

        var refusal = await Assert.ThrowsAsync<OptionsValidationException>(() => host.StartAsync());

        Assert.Contains("ProtectKeysWithCertificate", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public async Task A_key_in_plain_text_becomes_encrypted_and_its_logins_stay_valid()
    {
        var earlier = new KeysInMemory();
        await using var before = new ServiceCollection().AddDataProtection().SetApplicationName("keys")
            .AddKeyManagementOptions(options => options.XmlRepository = earlier).Services.BuildServiceProvider();
        var login = before.GetDataProtector("login").Protect("ana");
        await using var shop = await Shop(1).Start();
        await Seen(shop, elements: 1, 0);
        var repository = shop[0].GetRequiredService<KeyRepository>();

        repository.StoreElement(Assert.Single(earlier, key => $"{key}".Contains("<masterKey")), "earlier");
        await Wait.Until("it is encrypted", () => repository.Seen is [_, var key] && !key.Contains("<masterKey"));
        await shop.Stop();
        await shop.Start();
        await Seen(shop, elements: 2, 0);

        Assert.Equal("ana", Protector(shop, 0).Unprotect(login));
    }

    [Fact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public async Task Keys_and_revocations_reach_each_node_and_outlast_a_restart_without_a_majority()
    {
        await using var shop = Shop(2);
        await shop.Start(0);
        using (var unfounded = await shop.Send("GET", "/v1/groups"))
            Assert.Equal(HttpStatusCode.OK, unfounded.StatusCode);

        await shop.Start();
        await Seen(shop, elements: 1, 0, 1);
        var revoked = Protector(shop, 0).Protect("ana");
        Assert.Equal("ana", Protector(shop, 1).Unprotect(revoked));
        Assert.Equal("orders", shop.Group(0).Name);

        shop[0].GetRequiredService<IKeyManager>().RevokeAllKeys(DateTimeOffset.UtcNow);
        await Seen(shop, elements: 3, 0, 1);
        var valid = Protector(shop, 0).Protect("bob");
        Assert.ThrowsAny<CryptographicException>(() => Protector(shop, 1).Unprotect(revoked));

        await shop.Stop();
        await shop.Start(1);
        Assert.Equal("bob", Protector(shop, 1).Unprotect(valid));
        Assert.Equal("eve", Protector(shop, 1).Unprotect(Protector(shop, 1).Protect("eve")));
        Assert.ThrowsAny<CryptographicException>(() => Protector(shop, 1).Unprotect(revoked));
    }

    [Fact]
    public async Task An_encrypted_key_works_without_its_group_although_its_successor_is_due()
    {
        var now = DateTimeOffset.UtcNow;
        using var certificate = Certificate();
        await using var shop = await Shop(1, keys => keys.ProtectKeysWithCertificate(certificate)).Start();
        await Seen(shop, elements: 1, 0);
        var repository = shop[0].GetRequiredService<KeyRepository>();
        shop[0].GetRequiredService<IKeyManager>().CreateNewKey(DateTimeOffset.UtcNow, now.AddHours(1));
        await Seen(shop, elements: 2, 0);

        await repository.Group!.Stop();

        Assert.Equal("ana", Protector(shop, 0).Unprotect(Protector(shop, 0).Protect("ana")));
        Assert.All(repository.Seen, element => Assert.DoesNotContain("<masterKey", element));
    }

    [Fact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public async Task After_a_revocation_from_a_fast_clock_the_leader_creates_one_key_that_works()
    {
        await using var shop = await Shop(1).Start();
        await Seen(shop, elements: 1, 0);
        var manager = shop[0].GetRequiredService<IKeyManager>();

        manager.RevokeAllKeys(DateTimeOffset.UtcNow.AddSeconds(2));
        await Seen(shop, elements: 3, 0);
        Assert.Equal("ana", Protector(shop, 0).Unprotect(Protector(shop, 0).Protect("ana")));

        manager.RevokeAllKeys(DateTimeOffset.UtcNow.AddDays(1));
        await Wait.Until("the node reports it", () => ProblemOf(shop, 0)?.Contains("are revoked") == true);
        Assert.Equal(2, manager.GetAllKeys().Count);
    }

    [Fact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public async Task A_node_with_only_a_renewed_certificate_says_so_and_works_with_both()
    {
        using X509Certificate2 former = Certificate(), next = Certificate();
        X509Certificate2[] known = [former];
        await using var shop = await Shop(
            2, keys => keys.ProtectKeysWithCertificate(known[0]).UnprotectKeysWithAnyCertificate(known)).Start();
        await Seen(shop, elements: 1, 0, 1);
        var login = Protector(shop, 0).Protect("ana");

        // The next key has the new certificate, but the other nodes still use the active one.
        await shop.Stop();
        known = [next, former];
        await shop.Start();
        await Seen(shop, elements: 1, 0, 1);
        shop[0].GetRequiredService<IKeyManager>()
            .CreateNewKey(DateTimeOffset.UtcNow.AddDays(2), DateTimeOffset.UtcNow.AddDays(90));
        await Seen(shop, elements: 2, 0, 1);

        await Restart(next);
        await Wait.Until("the node reports it", () => ProblemOf(shop, 1)?.Contains("cannot decrypt") == true);

        await Restart(next, former);
        Assert.Equal("ana", Protector(shop, 1).Unprotect(login));

        async Task Restart(params X509Certificate2[] certificates)
        {
            await shop.Stop();
            known = certificates;
            await shop.Start(1);
        }
    }

    [Fact]
    public async Task The_keys_can_share_the_section_of_tables_with_a_log_backup()
    {
        await using var shop = new ShopCluster(1)
        {
            HasNodes = false,
            Groups = (services, section) =>
            {
                services.AddDataProtection().PersistKeysToRaft(section).ProtectKeysWithCertificate(Usual);
                services.AddRaftGroup<Notes>("orders", section);
            },
        };
        await File.WriteAllTextAsync(shop.Settings, $$"""
            { "raft": { "members": { "n0": "127.0.0.1:{{FreePort.Next()}}" },
              "backup": { "every": "1h", "log": "10s", "folder": "{{Path.Combine(shop.Folder, "backups").WithSlashes()}}" } } }
            """);

        await shop.Start();

        await Seen(shop, elements: 1, 0);
    }

    [Fact]
    public void An_image_has_a_fixed_format_and_one_that_is_cut_off_is_refused()
    {
        byte[] image = [1, 2, 0, 0, 0, 4, .. "<a/>"u8, 5, .. "<ä/>"u8];
        var machine = new KeysMachine();
        machine.Apply(default, (byte[])[1, .. "<a/>"u8]);
        machine.Apply(default, KeysMachine.Add("<ä/>"));
        using var written = new MemoryStream();

        machine.Capture().WriteTo(written);

        Assert.Equal(image, written.ToArray());
        for (var length = 0; length < image.Length; length++)
            Assert.Throws<EndOfStreamException>(() => machine.Restore(new MemoryStream(image[..length])));
    }

    [Fact]
    public void The_size_and_the_number_of_keys_are_limited()
    {
        var machine = new KeysMachine();

        Assert.Throws<CommandFailedException>(() => Add(KeysMachine.MaxElementBytes + 1));
        for (var count = 0; count < KeysMachine.MaxElements; count++)
            Add(1);
        Assert.Throws<CommandFailedException>(() => Add(1));

        void Add(int bytes) => machine.Apply(default, KeysMachine.Add(new string('x', bytes)));
    }

    private static ShopCluster Shop(int size, Action<IDataProtectionBuilder>? more = null) => new(size)
    {
        HasNodes = false,
        Groups = (services, section) =>
        {
            var keys = services.AddDataProtection().PersistKeysToRaft(section);
            (more ?? (usual => usual.ProtectKeysWithCertificate(Usual)))(keys);
            services.AddRaftGroup<Shipping>("orders", section);
        },
    };

    private static X509Certificate2 Certificate()
    {
        using var key = RSA.Create(2048);
        return new CertificateRequest("CN=keys", key, HashAlgorithmName.SHA256, RSASignaturePadding.Pkcs1)
            .CreateSelfSigned(DateTimeOffset.UtcNow, DateTimeOffset.UtcNow.AddDays(1));
    }

    private static string? ProblemOf(ShopCluster shop, int node) => shop[node].GetRequiredService<KeyRepository>()
        .Group!.Problems().FirstOrDefault(one => one.Code == ProblemCode.KeysUnusable)?.Symptom.Sentence;

    private static IDataProtector Protector(ShopCluster shop, int node) => shop[node].GetDataProtector("login");

    private static Task Seen(ShopCluster shop, int elements, params int[] nodes) => Wait.Until(
        $"the nodes have {elements} keys and revocations",
        () => nodes.All(node => shop[node].GetRequiredService<KeyRepository>().Seen.Count >= elements));

    private sealed class KeysInMemory : List<XElement>, IXmlRepository
    {
        public IReadOnlyCollection<XElement> GetAllElements() => this;

        public void StoreElement(XElement element, string friendlyName) => Add(element);
    }

    private sealed class Notes : RaftTableMachine
    {
        public Notes() => Table<int, string>("notes");
    }
}
