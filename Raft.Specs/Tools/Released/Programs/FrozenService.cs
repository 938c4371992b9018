using System.Net;
using System.Security.Cryptography;
using Akka.Hosting;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.DataProtection.XmlEncryption;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Raft.Actors.Hosting;
using Raft.Actors.Machines;

namespace Raft.Specs.Released;

/// <summary>
/// A user's web application with a state machine and login keys. It writes a frozen folder that has the digests for
/// the check of a replay, and a text that only the keys in that folder can decrypt.
/// </summary>
internal sealed class FrozenService(WebApplication app) : IAsyncDisposable
{
    /// <summary>The name of the group, of the folder with its data, and of the file with the protected text.</summary>
    public const string Group = "till", Folder = "service", Cookie = "cookie.txt";

    public const string User = "ana";

    private static readonly TimeSpan MaxWait = TimeSpan.FromMinutes(2);

    public IServiceProvider Services => app.Services;

    public IRaftClient<Till> Client => Services.GetRequiredService<IRaftClient<Till>>();

    public static async Task<int> Run(string folder)
    {
        await using var service = await Start(Path.Combine(folder, Folder), price: 10);
        await File.WriteAllTextAsync(Path.Combine(folder, Cookie), await service.WithKeys(keys => keys.Protect(User)));
        for (var sale = 0; sale < 5; sale++)
            await service.Client.Send(new Sell());
        return 0;
    }

    /// <summary>Starts the only node.</summary>
    public static async Task<FrozenService> Start(string data, long price)
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().ConfigureKestrel(web => web.Listen(IPAddress.Loopback, 0));
        builder.Configuration.AddCommandLine(
            ["--raft:node=node-1", "--raft:members:node-1=127.0.0.1:21882", $"--raft:dataFolder={data}"]);
        var section = builder.Configuration.GetSection("raft");
        // The stored address stays the same, while the host listens on any free port.
        builder.Services.AddSingleton(new Price(price)).AddAkka("shop", akka => akka
            .AddHocon("akka.remote.dot-netty.tcp.port = 0", HoconAddMode.Prepend)
            .WithRaftGroup<Till>(Group, section));
        builder.Services.AddRaftClient<Till>(Group).AddDataProtection().PersistKeysToRaft(section)
            .AddKeyManagementOptions(keys => keys.XmlEncryptor = new NullXmlEncryptor());   // frozen data is public
        var app = builder.Build();
        await app.StartAsync();
        return new FrozenService(app);
    }

    /// <summary>Uses the keys as soon as the node has them.</summary>
    public async Task<string> WithKeys(Func<IDataProtector, string> use)
    {
        using var late = new CancellationTokenSource(MaxWait);
        while (true)
        {
            try
            {
                return use(Services.GetDataProtector("login"));
            }
            catch (CryptographicException) when (!late.IsCancellationRequested)
            {
                await Task.Delay(50);
            }
        }
    }

    public async ValueTask DisposeAsync()
    {
        await app.StopAsync();
        await app.DisposeAsync();
    }

    public sealed record Price(long Amount);

    [RaftType("sell")] public sealed record Sell : IRaftCommand<long>;

    /// <summary>Another price changes what its log means.</summary>
    public sealed class Till : RaftMachine<long>
    {
        public Till(Price price) : base(0) => Command((Sell _) => State += price.Amount);
    }
}
