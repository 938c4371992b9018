using Microsoft.AspNetCore.DataProtection.KeyManagement;
using Microsoft.AspNetCore.DataProtection.KeyManagement.Internal;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Raft.Actors;
using Raft.Actors.Hosting;
using Raft.AspNetCore;

namespace Microsoft.AspNetCore.DataProtection;

/// <summary>Keeps the keys of ASP.NET Core's Data Protection in a Raft group.</summary>
public static class RaftDataProtection
{
    /// <summary>
    /// Adds a group that stores the keys, so that cookies and antiforgery tokens work on every node:
    /// <c>services.AddDataProtection().PersistKeysToRaft(configuration.GetSection("raft"))</c>. If the application
    /// calls <c>AddAkka</c>, that must come first.
    /// </summary>
    /// <remarks>
    /// The keys that a node has seen work without a majority. They are in the data folder and in backups, so the
    /// host starts only if you also call a method such as <c>ProtectKeysWithCertificate</c>. Without
    /// <c>SetApplicationName</c>, the application's name is the group's, and not the path of its installation.
    /// </remarks>
    /// <param name="builder">The result of <c>AddDataProtection</c>.</param>
    /// <param name="settings">The settings of this process's node. Another group can have the same section.</param>
    /// <param name="group">The name of the new group.</param>
    /// <exception cref="InvalidOperationException">The keys already have a group, or the name is taken.</exception>
    public static IDataProtectionBuilder PersistKeysToRaft(
        this IDataProtectionBuilder builder, IConfigurationSection settings, string group = "keys")
    {
        ArgumentNullException.ThrowIfNull(builder);
        var services = builder.Services;
        var standard = services.Last(one => one.ServiceType == typeof(IKeyRingProvider));
        if (standard.ImplementationType is null)
            throw new InvalidOperationException("Call PersistKeysToRaft once, and do not replace IKeyRingProvider.");
        if (services.Any(one => one.ServiceType == typeof(RaftGroup) && group.Equals(one.ServiceKey)))
            throw new InvalidOperationException($"The keys need a group of their own, and {group} exists already.");

        // The RaftGroup without a key stays that of the application's first own group.
        var hasGroup = services.Any(one => one.ServiceType == typeof(RaftGroup) && !one.IsKeyedService);

        // The section may be that of a group with tables, and only those can have a log backup.
        services.AddRaftGroup<KeysMachine>(group, settings, options => options.Hocon += "\nraft.backup.log = 0s");
        if (!hasGroup)
            services.RemoveAll<RaftGroup>();

        services.AddSingleton(provider => new KeyRepository(provider.GetRequiredKeyedService<HostedGroup>(group)));
        services.AddSingleton(provider => new KeyRings(provider, standard));
        services.AddSingleton<IKeyRingProvider>(provider => provider.GetRequiredService<KeyRings>());
        services.AddHostedService<KeySnapshots>().AddHostedService<KeyCheck>().AddRaftLeaderService<KeyRenewal>(group);
        services.AddRaftLeaderService<KeyEncryption>(group);
        services.AddOptions<KeyManagementOptions>()
            .Configure<KeyRepository>((options, keys) => options.XmlRepository = keys)
            .Validate(
                options => options.XmlEncryptor is not null,
                $"Whoever has a backup of the group {group} could forge any login. After PersistKeysToRaft, call "
                + "ProtectKeysWithCertificate with a certificate that all nodes have.")
            .ValidateOnStart();
        services.AddOptions<DataProtectionOptions>().PostConfigure<IServiceProvider>((options, provider) =>
        {
            if (options.ApplicationDiscriminator == provider.GetApplicationUniqueIdentifier())
                options.ApplicationDiscriminator = group;
        });
        return builder;
    }
}
