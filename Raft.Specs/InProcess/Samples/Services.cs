using System.Security.Cryptography.X509Certificates;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.Extensions.DependencyInjection;
using Raft.Actors;
using Raft.Actors.Hosting;

// The code of the pages on a leader's service, scheduled backups and logins.
namespace Shop.Services;

public interface IInvoices
{
    Task SendDue(long fencingToken, CancellationToken cancel);
}

public interface IBucket
{
    Task UploadAsync(string name, Stream content, CancellationToken cancel);
}

public sealed class Billing(IInvoices invoices) : IRaftLeaderService
{
    public async Task Run(RaftLeaderContext leader, CancellationToken cancel)
    {
        while (true)
        {
            await invoices.SendDue(leader.FencingToken, cancel);
            await Task.Delay(TimeSpan.FromMinutes(1), cancel);
        }
    }
}

public sealed class BucketBackups(IBucket bucket) : IRaftBackupTarget
{
    public Task Save(string name, Stream backup, CancellationToken cancel) => bucket.UploadAsync(name, backup, cancel);
}

public static class Registrations
{
    public static void Add(WebApplicationBuilder builder)
    {
        builder.Services.AddRaftLeaderService<Billing>("bank");
        builder.Services.AddScoped<IRaftBackupTarget, BucketBackups>();
        builder.Services.AddDataProtection()
            .PersistKeysToRaft(builder.Configuration.GetSection("raft"))
            .ProtectKeysWithCertificate(X509Certificate2.CreateFromPemFile("keys.pem", "keys.key"));
    }
}
